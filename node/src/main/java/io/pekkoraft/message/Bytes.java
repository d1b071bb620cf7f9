package io.pekkoraft.message;

import io.pekkoraft.annotation.StableApi;
import java.util.Arrays;

/**
 * A byte array that is compared by its content.
 *
 * @param array the bytes. The array is shared, so do not modify it
 */
@SuppressWarnings("ArrayRecordComponent") // equality by content is what this type adds
@StableApi
public record Bytes(byte[] array) {

  public int length() {
    return array.length;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Bytes that && Arrays.equals(array, that.array);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(array);
  }

  @Override
  public String toString() {
    return array.length + " B";
  }
}
