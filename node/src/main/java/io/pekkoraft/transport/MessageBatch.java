package io.pekkoraft.transport;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.pekkoraft.layout.MalformedBytesException;
import java.nio.ByteBuffer;
import java.util.function.Consumer;

/**
 * Combines small messages for one process, such as the heartbeats of many groups, into one frame.
 * The frame consists of a type byte, followed by length-prefixed message frames.
 */
final class MessageBatch {
  /** The size limit for a message in a batch. A larger message gets a frame of its own. */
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
   * Returns the length-prefixed frame, which the caller must release. A single message is returned
   * without the batch header.
   */
  ByteBuf finish() {
    return messages == 1
        ? buffer.skipBytes(HEAD_BYTES)
        : buffer.setInt(0, buffer.writerIndex() - FrameReader.LENGTH_BYTES);
  }

  /**
   * Passes each message of a received batch to the action, in order.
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
