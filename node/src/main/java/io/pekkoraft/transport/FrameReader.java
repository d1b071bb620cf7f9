package io.pekkoraft.transport;

import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.Consumer;

/**
 * Cuts what arrives on a connection into frames, each with its length before it, as four bytes. One
 * that arrives in pieces is put together in an array that is used again, so its bytes are copied
 * once. Not thread-safe.
 */
final class FrameReader {
  static final int LENGTH_BYTES = 4;

  /** A larger array is not kept. */
  private static final int MOST_KEPT_BYTES = 256 << 10;

  private static final byte[] NO_BYTES = {};

  private final Consumer<ByteBuffer> frames;

  /** How many bytes of the length have arrived, and what they say. */
  private int lengthBytes;

  private int length;

  /** What has arrived of a frame that began in an earlier piece. */
  private byte[] pieces = NO_BYTES;

  private int filled;

  /**
   * @param frames hears each frame, which is valid until the call returns
   */
  FrameReader(Consumer<ByteBuffer> frames) {
    this.frames = frames;
  }

  /** Whether a part of a frame has arrived. */
  boolean isWithinFrame() {
    return lengthBytes > 0;
  }

  /**
   * Takes all that is readable.
   *
   * @throws IllegalArgumentException if a frame claims to be longer than any may be
   */
  void read(ByteBuf bytes) {
    while (bytes.isReadable()) {
      if (lengthBytes < LENGTH_BYTES) {
        readLength(bytes);
      } else {
        readFrame(bytes);
      }
    }
  }

  private void readLength(ByteBuf bytes) {
    length = length << Byte.SIZE | bytes.readUnsignedByte();
    lengthBytes++;
    if (lengthBytes == LENGTH_BYTES && (length < 1 || length > Frames.MAX_BYTES)) {
      throw new IllegalArgumentException(
          "a frame of " + Integer.toUnsignedLong(length) + " bytes is none");
    }
  }

  private void readFrame(ByteBuf bytes) {
    int count = Math.min(length - filled, bytes.readableBytes());
    if (count == length) {
      ByteBuffer whole = bytes.nioBuffer(bytes.readerIndex(), length);
      bytes.skipBytes(length);
      next(whole);
      return;
    }
    int needed = filled + count;
    if (pieces.length < needed) {
      // No more than some times what is there: a peer can claim any length.
      pieces = Arrays.copyOf(pieces, (int) Math.min(length, 4L * needed));
    }
    bytes.readBytes(pieces, filled, count);
    filled = needed;
    if (filled == length) {
      ByteBuffer whole = ByteBuffer.wrap(pieces, 0, length);
      if (pieces.length > MOST_KEPT_BYTES) {
        pieces = NO_BYTES;
      }
      next(whole);
    }
  }

  private void next(ByteBuffer whole) {
    lengthBytes = 0;
    length = 0;
    filled = 0;
    frames.accept(whole);
  }
}
