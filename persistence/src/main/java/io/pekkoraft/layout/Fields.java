package io.pekkoraft.layout;

import com.esotericsoftware.kryo.kryo5.io.Input;
import com.esotericsoftware.kryo.kryo5.io.Output;
import java.nio.charset.StandardCharsets;

/**
 * Writes and reads the fields of stored records and of messages. Each field is checked the same way
 * when it is written and when it is read. A <em>counter</em> is a non-negative integer of variable
 * length. Integers of variable length (varints) use seven bits per byte, with the lowest bits
 * first. Integers of fixed length are little-endian.
 */
public final class Fields {
  private static final byte[] NO_BYTES = new byte[0];

  private Fields() {}

  public static int remaining(Input input) {
    return input.limit() - input.position();
  }

  /**
   * Validates a length field before memory is allocated for it.
   *
   * @throws MalformedBytesException if {@code length} is negative, above {@code max}, or greater
   *     than the remaining input
   */
  static int checkLength(Input input, String what, int length, int max) {
    if (length < 0 || length > max) {
      throw new MalformedBytesException(
          what
              + " claims "
              + Integer.toUnsignedLong(length)
              + " bytes, at most "
              + max
              + " are allowed");
    }
    if (length > remaining(input)) {
      throw new MalformedBytesException(
          what + " claims " + length + " bytes where " + remaining(input) + " are left");
    }
    return length;
  }

  /**
   * Writes a term, index or length as a varint. It must be below {@link Limits#COUNTER_LIMIT} and
   * not negative.
   */
  public static void writeCounter(Output output, String what, long value) {
    output.writeVarLong(checkCounter(what, value), true);
  }

  /** Reads what {@link #writeCounter} wrote. */
  public static long readCounter(Input input, String what) {
    return checkCounter(what, input.readVarLong(true));
  }

  /** Reads a trailing counter that older versions do not write. Returns 0 if it is absent. */
  public static long readAddedCounter(Input input, String what) {
    return remaining(input) == 0 ? 0 : readCounter(input, what);
  }

  /** Writes the version of a state machine, or 0 for none, as a varint. */
  public static void writeVersion(Output output, int version) {
    writeCounter(output, "version", version);
  }

  /** Reads what {@link #writeVersion} wrote. */
  public static int readVersion(Input input) {
    long version = readCounter(input, "version");
    if (version > Integer.MAX_VALUE) {
      throw new MalformedBytesException("there can be no version " + version);
    }
    return (int) version;
  }

  /** Checks that the value is in the range of a counter, and returns it. */
  public static long checkCounter(String what, long value) {
    if (value < 0 || value >= Limits.COUNTER_LIMIT) {
      throw new MalformedBytesException(what + " must be from 0 to below 2^62, is " + value);
    }
    return value;
  }

  /**
   * Reads an item count, and checks that the remaining input can hold that many items. Each item
   * takes at least {@code bytesEach} bytes.
   */
  public static int readCount(Input input, String what, int max, int bytesEach) {
    int count = input.readVarInt(true);
    if (count < 0 || count > max) {
      throw new MalformedBytesException(
          "there can be at most " + max + " " + what + ", not " + Integer.toUnsignedLong(count));
    }
    if ((long) count * bytesEach > remaining(input)) {
      throw new MalformedBytesException(
          count + " " + what + " cannot fit into " + remaining(input) + " bytes");
    }
    return count;
  }

  /** Writes what {@link #readCount} reads. */
  public static void writeCount(Output output, String what, int count, int max) {
    if (count > max) {
      throw new MalformedBytesException(
          "there can be at most " + max + " " + what + ", not " + count);
    }
    output.writeVarInt(count, true);
  }

  /** Writes one byte, 0 or 1. */
  public static void writeBoolean(Output output, boolean value) {
    output.writeByte(value ? 1 : 0);
  }

  /** Reads what {@link #writeBoolean} wrote. */
  public static boolean readBoolean(Input input, String what) {
    byte value = input.readByte();
    if (value != 0 && value != 1) {
      throw new MalformedBytesException(what + " must be 0 or 1, is " + value);
    }
    return value == 1;
  }

  /** Writes a name ({@link io.pekkoraft.log.NameRules}) as a length byte followed by ASCII. */
  public static void writeName(Output output, String name) {
    int length = name.length();
    if (length > Limits.MAX_NAME_BYTES) {
      throw new MalformedBytesException("a name of " + length + " characters is too long");
    }
    output.writeByte(length);
    for (int i = 0; i < length; i++) {
      char c = name.charAt(i);
      if (c > 127) {
        throw new MalformedBytesException(
            "a name must be ASCII, but contains U+" + Integer.toHexString(c));
      }
      output.writeByte(c);
    }
  }

  /** Reads what {@link #writeName} wrote. The caller validates the name. */
  public static String readName(Input input) {
    int length = checkLength(input, "name", input.readByte() & 0xFF, Limits.MAX_NAME_BYTES);
    int at = input.position();
    input.setPosition(at + length);
    return new String(input.getBuffer(), at, length, StandardCharsets.ISO_8859_1);
  }

  /** Writes length-prefixed UTF-8 text. */
  public static void writeText(Output output, String what, String text, int maxBytes) {
    writeBytes(output, what, text.getBytes(StandardCharsets.UTF_8), maxBytes);
  }

  /** Reads what {@link #writeText} wrote. */
  public static String readText(Input input, String what, int maxBytes) {
    int length = checkLength(input, what, input.readVarInt(true), maxBytes);
    int at = input.position();
    input.setPosition(at + length);
    return new String(input.getBuffer(), at, length, StandardCharsets.UTF_8);
  }

  /** Writes a human-readable reason like {@link #writeText}, truncating it if it is too long. */
  public static void writeReason(Output output, String text) {
    int most = Limits.MAX_REASON_BYTES / 3; // a character takes three bytes at most
    writeText(
        output,
        "reason",
        text.length() > most ? text.substring(0, most) : text,
        Limits.MAX_REASON_BYTES);
  }

  /** Reads what {@link #writeReason} wrote. */
  public static String readReason(Input input) {
    return readText(input, "reason", Limits.MAX_REASON_BYTES);
  }

  /** Writes length-prefixed bytes. */
  public static void writeBytes(Output output, String what, byte[] bytes, int maxBytes) {
    if (bytes.length > maxBytes) {
      throw new MalformedBytesException(
          what + " has " + bytes.length + " bytes, at most " + maxBytes + " are allowed");
    }
    output.writeVarInt(bytes.length, true);
    output.writeBytes(bytes, 0, bytes.length);
  }

  /** Reads a copy of what {@link #writeBytes} wrote. */
  public static byte[] readBytes(Input input, String what, int maxBytes) {
    int length = checkLength(input, what, input.readVarInt(true), maxBytes);
    return length == 0 ? NO_BYTES : input.readBytes(length);
  }

  /**
   * Checks that a record or message has been read completely.
   *
   * @throws MalformedBytesException if anything follows
   */
  public static void expectEnd(Input input) {
    if (remaining(input) != 0) {
      throw new MalformedBytesException(remaining(input) + " bytes follow the end");
    }
  }
}
