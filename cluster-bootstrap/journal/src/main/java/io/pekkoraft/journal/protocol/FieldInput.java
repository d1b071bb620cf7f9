package io.pekkoraft.journal.protocol;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;

/**
 * Reads the fields that {@link FieldOutput} wrote. Every method throws {@link
 * IllegalArgumentException} for malformed bytes, and validates each length that it reads before it
 * allocates memory of that size.
 */
public final class FieldInput {
  private static final char REPLACEMENT = 0xfffd;

  private final byte[] bytes;
  private int position;

  public FieldInput(byte[] bytes) {
    this.bytes = bytes;
  }

  public int getByte() {
    return bytes[take(1)] & 0xff;
  }

  public boolean getFlag() {
    int flag = getByte();
    JournalLimits.require(flag <= 1, "a flag is neither 0 nor 1");
    return flag == 1;
  }

  public long getLong() {
    return ByteBuffer.wrap(bytes).getLong(take(Long.BYTES));
  }

  public int getVarint() {
    int value = 0;
    for (int shift = 0; shift < Integer.SIZE; shift += 7) {
      int next = getByte();
      value |= (next & 0x7f) << shift;
      if (next < 0x80) {
        return value;
      }
    }
    throw new IllegalArgumentException("a number has more than five bytes");
  }

  public byte[] getBytes() {
    int start = take(getVarint());
    return Arrays.copyOfRange(bytes, start, position);
  }

  public String getText() {
    int start = take(getVarint());
    if (start == position) {
      return "";
    }
    String text = new String(bytes, start, position - start, UTF_8);
    if (text.indexOf(REPLACEMENT) >= 0) {
      byte[] encoded = text.getBytes(UTF_8);
      JournalLimits.require(
          Arrays.equals(encoded, 0, encoded.length, bytes, start, position), "a text is not UTF-8");
    }
    return text;
  }

  /** Reads a count, followed by that many items. Each item must take at least one byte. */
  public <T> List<T> getList(Function<FieldInput, T> item) {
    int count = getVarint();
    JournalLimits.require(count >= 0 && count <= bytes.length - position, "a list is cut short");
    List<T> items = new ArrayList<>(Math.min(count, 1024));
    for (int i = 0; i < count; i++) {
      items.add(item.apply(this));
    }
    return items;
  }

  /**
   * Reads and checks the format version, which is the first byte of a command, a query or an
   * answer.
   */
  public FieldInput expectVersion() {
    int version = getByte();
    if (version != JournalLimits.VERSION) {
      throw new IllegalArgumentException("the format version " + version + " is unknown");
    }
    return this;
  }

  public boolean isAtEnd() {
    return position == bytes.length;
  }

  public void expectEnd() {
    JournalLimits.require(isAtEnd(), "there are bytes after the last field");
  }

  private int take(int length) {
    JournalLimits.require(length >= 0 && length <= bytes.length - position, "a field is cut short");
    position += length;
    return position - length;
  }
}
