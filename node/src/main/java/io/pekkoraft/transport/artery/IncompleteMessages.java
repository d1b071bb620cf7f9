package io.pekkoraft.transport.artery;

import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Messages of which some parts have arrived, in any order. One of which a part is lost is given up
 * after a while, or when there are too many: it counts as lost, as any message may be.
 */
final class IncompleteMessages {
  static final int MOST_PARTS = 1024;

  private final long maxBytes;
  private final long patienceNanos;

  /** Those that began first come first. */
  private final Map<Id, Incomplete> messages = new LinkedHashMap<>();

  private long bytes;

  private record Id(String process, long message) {}

  private static final class Incomplete {
    final byte[][] parts;
    int missing;
    int bytes;
    long heardNanos;

    Incomplete(int parts) {
      this.parts = new byte[parts][];
      this.missing = parts;
    }
  }

  /**
   * @param maxBytes of all parts that are kept
   * @param patienceNanos how long the next part of a message may take
   */
  IncompleteMessages(long maxBytes, long patienceNanos) {
    this.maxBytes = maxBytes;
    this.patienceNanos = patienceNanos;
  }

  boolean isEmpty() {
    return messages.isEmpty();
  }

  /**
   * @return the whole message if this was what it lacked
   */
  @Nullable ByteBuffer add(Part part, long nowNanos) {
    forget(nowNanos);
    Id id = new Id(part.process(), part.message());
    Incomplete message = messages.computeIfAbsent(id, first -> new Incomplete(part.parts()));
    message.heardNanos = nowNanos;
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

  /** Gives up those whose next part takes too long. */
  void forget(long nowNanos) {
    for (Iterator<Incomplete> all = messages.values().iterator(); all.hasNext(); ) {
      Incomplete message = all.next();
      if (nowNanos - message.heardNanos > patienceNanos) {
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
