package io.pekkoraft.transport.artery;

import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Reassembles messages from parts that arrive in any order. An incomplete message is dropped after
 * a timeout, or when the buffer is full.
 */
final class IncompleteMessages {
  static final int MOST_PARTS = 1024;

  private final long maxBytes;
  private final long timeoutNanos;

  /** Ordered by the arrival of each message's first part. */
  private final Map<Id, Incomplete> messages = new LinkedHashMap<>();

  private long bytes;

  private record Id(String process, long message) {}

  private static final class Incomplete {
    final byte[][] parts;
    int missing;
    int bytes;
    long lastPartNanos;

    Incomplete(int parts) {
      this.parts = new byte[parts][];
      this.missing = parts;
    }
  }

  /**
   * @param maxBytes the maximum total size of the buffered parts
   * @param timeoutNanos the maximum wait for the next part of a message
   */
  IncompleteMessages(long maxBytes, long timeoutNanos) {
    this.maxBytes = maxBytes;
    this.timeoutNanos = timeoutNanos;
  }

  boolean isEmpty() {
    return messages.isEmpty();
  }

  /**
   * @return the complete message, or null if parts are still missing
   */
  @Nullable ByteBuffer add(Part part, long nowNanos) {
    forget(nowNanos);
    Id id = new Id(part.process(), part.message());
    Incomplete message = messages.computeIfAbsent(id, first -> new Incomplete(part.parts()));
    message.lastPartNanos = nowNanos;
    if (part.parts() != message.parts.length || message.parts[part.place()] != null) {
      return null;
    }
    message.parts[part.place()] = part.bytes();
    message.bytes += part.bytes().length;
    bytes += part.bytes().length;
    message.missing--;
    if (message.missing == 0) {
      messages.remove(id);
      bytes -= message.bytes;
      return joined(message);
    }
    for (Iterator<Incomplete> oldest = messages.values().iterator(); bytes > maxBytes; ) {
      bytes -= oldest.next().bytes;
      oldest.remove();
    }
    return null;
  }

  /** Drops the messages whose next part is overdue. */
  void forget(long nowNanos) {
    for (Iterator<Incomplete> all = messages.values().iterator(); all.hasNext(); ) {
      Incomplete message = all.next();
      if (nowNanos - message.lastPartNanos > timeoutNanos) {
        bytes -= message.bytes;
        all.remove();
      }
    }
  }

  private static ByteBuffer joined(Incomplete message) {
    ByteBuffer whole = ByteBuffer.allocate(message.bytes);
    for (byte[] part : message.parts) {
      whole.put(part);
    }
    return whole.flip();
  }
}
