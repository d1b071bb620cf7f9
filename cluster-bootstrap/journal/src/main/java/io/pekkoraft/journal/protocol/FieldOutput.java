package io.pekkoraft.journal.protocol;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Arrays;

/** Writes the fields that {@link FieldInput} reads. Numbers are big-endian. */
public final class FieldOutput {
  private byte[] buffer;
  private int size;

  public FieldOutput(int expectedBytes) {
    buffer = new byte[expectedBytes];
  }

  public int size() {
    return size;
  }

  public FieldOutput putByte(int value) {
    reserve(1);
    buffer[size++] = (byte) value;
    return this;
  }

  public FieldOutput putFlag(boolean value) {
    return putByte(value ? 1 : 0);
  }

  public FieldOutput putLong(long value) {
    reserve(Long.BYTES);
    for (int shift = 56; shift >= 0; shift -= 8) {
      buffer[size++] = (byte) (value >>> shift);
    }
    return this;
  }

  /**
   * Writes an int as one to five bytes. Each byte carries seven bits of the value, and the lowest
   * bits come first.
   */
  public FieldOutput putVarint(int value) {
    int rest = value;
    for (; (rest & ~0x7f) != 0; rest >>>= 7) {
      putByte(rest | 0x80);
    }
    return putByte(rest);
  }

  public FieldOutput putBytes(byte[] bytes) {
    return putVarint(bytes.length).putRaw(bytes);
  }

  public FieldOutput putText(String text) {
    return putBytes(text.getBytes(UTF_8));
  }

  /** Writes the bytes without their length. */
  public FieldOutput putRaw(byte[] bytes) {
    reserve(bytes.length);
    System.arraycopy(bytes, 0, buffer, size, bytes.length);
    size += bytes.length;
    return this;
  }

  /**
   * Returns the written bytes. Write nothing afterwards, because the result may be the internal
   * buffer itself.
   */
  public byte[] toBytes() {
    return size == buffer.length ? buffer : Arrays.copyOf(buffer, size);
  }

  private void reserve(int bytes) {
    if (bytes > buffer.length - size) {
      buffer = Arrays.copyOf(buffer, Math.max(Math.addExact(size, bytes), 2 * buffer.length));
    }
  }
}
