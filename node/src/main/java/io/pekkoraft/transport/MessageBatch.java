package io.pekkoraft.transport;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.pekkoraft.layout.MalformedBytesException;
import java.nio.ByteBuffer;
import java.util.function.Consumer;

/**
 * Small messages for one process in one frame, such as the heartbeats of many groups or their
 * answers. After its first byte, the frame holds the frames of the messages, each with its length
 * before it.
 */
final class MessageBatch {
  /** A larger message gets a frame of its own. */
  static final int MAX_MESSAGE_BYTES = 1024;

  private static final int FULL_BYTES = 15 << 10;
  private static final int HEAD_BYTES = FrameReader.LENGTH_BYTES + 1;

  private final ByteBuf buffer;
  private int messages;

  MessageBatch(ByteBufAllocator allocator) {
    buffer = allocator.directBuffer(2 * MAX_MESSAGE_BYTES).writeInt(0).writeByte(Frames.BATCH);
  }

  void add(OutgoingMessage outgoing) {
    buffer.writeInt(outgoing.length()).writeBytes(outgoing.head());
    outgoing.body().forEach(buffer::writeBytes);
    messages++;
  }

  boolean isFull() {
    return buffer.writerIndex() >= FULL_BYTES;
  }

  /**
   * Returns the frame with its length, for the caller to release. A single message is its own
   * frame.
   */
  ByteBuf finish() {
    return messages == 1
        ? buffer.skipBytes(HEAD_BYTES)
        : buffer.setInt(0, buffer.writerIndex() - FrameReader.LENGTH_BYTES);
  }

  /**
   * Hands over the messages of a received batch in their order.
   *
   * @throws MalformedBytesException at the first part that is not a whole message
   */
  static void forEach(ByteBuffer frame, Consumer<ByteBuffer> action) {
    frame.get();
    while (frame.hasRemaining()) {
      int length = frame.remaining() < FrameReader.LENGTH_BYTES ? 0 : frame.getInt();
      int at = frame.position();
      if (length < 1 || length > frame.remaining() || frame.get(at) != Frames.MESSAGE) {
        throw new MalformedBytesException("a batch holds something that is not a whole message");
      }
      action.accept(frame.slice(at, length));
      frame.position(at + length);
    }
  }
}
