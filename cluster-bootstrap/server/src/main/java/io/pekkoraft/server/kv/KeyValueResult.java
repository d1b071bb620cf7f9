package io.pekkoraft.server.kv;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A result of {@link KeyValueStore}. It is encoded as a version byte (1), a status byte (0 absent,
 * 1 present), and, for a get command, the value.
 *
 * @param present whether the key had a value before the command
 * @param value the value that a get command found
 */
@SuppressWarnings("ArrayRecordComponent") // instances are never compared
public record KeyValueResult(boolean present, byte @Nullable [] value) {
  private static final byte VERSION = 1;
  private static final int HEADER_BYTES = 2;

  byte[] toBytes() {
    byte[] result = new byte[HEADER_BYTES + (value == null ? 0 : value.length)];
    result[0] = VERSION;
    result[1] = (byte) (present ? 1 : 0);
    if (value != null) {
      System.arraycopy(value, 0, result, HEADER_BYTES, value.length);
    }
    return result;
  }

  /**
   * @throws IllegalArgumentException if the bytes are not a result in version 1 of the encoding
   */
  public static KeyValueResult fromBytes(byte[] bytes) {
    if (bytes.length < HEADER_BYTES || bytes[0] != VERSION || bytes[1] < 0 || bytes[1] > 1) {
      throw new IllegalArgumentException("not a key-value result: " + bytes.length + " bytes");
    }
    return new KeyValueResult(bytes[1] == 1, Arrays.copyOfRange(bytes, HEADER_BYTES, bytes.length));
  }
}
