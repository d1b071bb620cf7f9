package io.pekkoraft.layout;

import com.esotericsoftware.kryo.kryo5.io.Input;
import com.esotericsoftware.kryo.kryo5.io.Output;
import java.util.zip.CRC32C;

/**
 * The envelope of every record and message:
 *
 * <pre>
 * magic     1 byte    identifies the kind of content
 * version   1 byte    format version of all following fields
 * checksum  4 bytes   CRC-32C of the body
 * body      the rest
 * </pre>
 *
 * <p>A frame has no length field, so the body extends to the end of the input.
 */
public final class Frame {
  /** Bytes before the body. */
  public static final int PROLOGUE_BYTES = 6;

  private static final int CHECKSUM_AT = 2;

  private Frame() {}

  /**
   * Starts a frame at the beginning of a buffer. The caller then writes the body, and calls {@link
   * #seal}.
   */
  public static void begin(Output output, byte magic, int version) {
    output.reset();
    output.writeByte(magic);
    output.writeByte(version);
    output.writeInt(0);
  }

  /**
   * Completes a frame by filling in its checksum.
   *
   * @throws MalformedBytesException if the frame exceeds the size limit
   */
  public static void seal(Output output) {
    int end = output.position();
    Pieces written =
        output instanceof PiecesOutput some ? some.pieces() : Pieces.of(output.getBuffer(), end);
    if (written.length() > Limits.MAX_FRAME_BYTES) {
      throw new MalformedBytesException(
          written.length()
              + " bytes are too many, at most "
              + Limits.MAX_FRAME_BYTES
              + " are allowed");
    }
    int checksum = written.checksum(PROLOGUE_BYTES);
    output.setPosition(CHECKSUM_AT);
    output.writeInt(checksum);
    output.setPosition(end);
  }

  /**
   * Validates the frame that fills the rest of {@code input}, and advances to its body.
   *
   * @param what a description of the content, for error messages
   * @return the frame's format version
   * @throws UnsupportedVersionException if the version is below {@code oldest} or above {@code
   *     newest}
   * @throws MalformedBytesException if the length, magic byte or checksum is wrong
   */
  public static int open(Input input, String what, byte magic, int oldest, int newest) {
    int length = Fields.remaining(input);
    if (length < PROLOGUE_BYTES || length > Limits.MAX_FRAME_BYTES) {
      throw new MalformedBytesException(what + " cannot have " + length + " bytes");
    }
    byte found = input.readByte();
    if (found != magic) {
      throw new MalformedBytesException(
          what + " must start with " + magic + ", starts with " + found);
    }
    int version = input.readByte() & 0xFF;
    if (version < oldest || version > newest) {
      throw new UnsupportedVersionException(what, version, oldest, newest);
    }
    int stored = input.readInt();
    if (stored != checksum(input.getBuffer(), input.position(), input.limit())) {
      throw new MalformedBytesException(what + " is damaged: its checksum does not fit");
    }
    return version;
  }

  private static int checksum(byte[] bytes, int from, int to) {
    CRC32C crc = new CRC32C();
    crc.update(bytes, from, to - from);
    return (int) crc.getValue();
  }
}
