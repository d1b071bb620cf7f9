package io.pekkoraft.transport;

import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.Consumer;

/**
 * Splits incoming bytes into frames, each of which has a four-byte length prefix. A fragmented
 * frame is assembled in a reused array, so its bytes are copied only once. Not thread-safe.
 */
final class FrameReader {
  static final int LENGTH_BYTES = 4;

  /** An assembly buffer that is larger than this is discarded after use. */
  private static final int MAX_KEPT_BYTES = 256 << 10;

  private static final byte[] NO_BYTES = {};

  private final Consumer<ByteBuffer> frames;

  /** The number of bytes of the length prefix that have arrived. */
  private int lengthBytes;

  private int length;

  /** The assembly buffer for a fragmented frame. */
  private byte[] pieces = NO_BYTES;

  private int filled;

  /**
   * @param frames receives each frame, which is valid until the call returns
   */
  FrameReader(Consumer<ByteBuffer> frames) {
    this.frames = frames;
  }

  /** Whether a part of a frame has arrived. */
  boolean isWithinFrame() {
    return lengthBytes > 0;
  }

  /**
   * Consumes all readable bytes.
   *
   * @throws IllegalArgumentException if a frame's length is out of range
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
      throw new IllegalArgumentException("invalid frame length: " + Integer.toUnsignedLong(length));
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
      // Size the buffer by the bytes received so far and not by the length prefix, because a peer
      // can claim any length.
      pieces = Arrays.copyOf(pieces, (int) Math.min(length, 4L * needed));
    }
    bytes.readBytes(pieces, filled, count);
    filled = needed;
    if (filled == length) {
      ByteBuffer whole = ByteBuffer.wrap(pieces, 0, length);
      if (pieces.length > MAX_KEPT_BYTES) {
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
