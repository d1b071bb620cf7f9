package io.pekkoraft.client;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The reads of a {@link RequestQueue} that the state machine keeps waiting for a change. They may
 * take only a part of the queue, and each is answered after a short time even without a change. So
 * its caller learns how far the log has come, and notices soon if this member no longer leads.
 * Thread-safe.
 */
final class HeldReads {
  private static final long LONGEST_NANOS = Duration.ofMillis(200).toNanos();

  private record Hold(long endNanos, Runnable hurry) {}

  /** The holds by the slots of their reads, oldest first. */
  private final Map<Long, Hold> holds = new LinkedHashMap<>();

  /**
   * @param limit how many requests the queue may have at present
   * @return false if the read may not wait
   */
  boolean add(QueuedRequest<?> read, long nowNanos, int limit, Runnable hurry) {
    synchronized (this) {
      if (holds.size() >= limit / 4 || read.leftNanos() < 2 * LONGEST_NANOS) {
        return false;
      }
      holds.put(read.slot, new Hold(nowNanos + LONGEST_NANOS, hurry));
    }
    var unused =
        read.answer.thenRun(() -> {
          remove(read);
          hurry.run();
        });
    return true;
  }

  private synchronized void remove(QueuedRequest<?> read) {
    holds.remove(read.slot);
  }

  synchronized boolean has(QueuedRequest<?> request) {
    return holds.containsKey(request.slot);
  }

  /** Returns when the oldest hold ends, or {@link Long#MAX_VALUE} if there is none. */
  synchronized long earliestEnd() {
    return holds.isEmpty() ? Long.MAX_VALUE : holds.values().iterator().next().endNanos;
  }

  /** Has the reads answered whose holds end by the given time. */
  void hurry(long untilNanos) {
    List<Hold> ended = new ArrayList<>();
    synchronized (this) {
      holds.values().stream().takeWhile(hold -> hold.endNanos <= untilNanos).forEach(ended::add);
    }
    ended.forEach(hold -> hold.hurry.run());
  }
}
