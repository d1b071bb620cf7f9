package io.pekkoraft.journal.client;

import io.pekkoraft.journal.protocol.JournalLimits;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The pending changes of a client. A {@linkplain PendingChange.Lane lane} is a sequence of changes
 * to one id that must stay in order. At most one change per lane is ready or in flight, so
 * reordered or retried commands cannot break that order. Not thread-safe.
 */
final class ChangeQueue {
  private final Set<PendingChange> all = new LinkedHashSet<>();
  private final Map<PendingChange.Lane, PendingChange> lastOfLane = new HashMap<>();

  /**
   * Changes that are first in their lane and can be sent. {@link #takeBatch} skips those that have
   * already succeeded or failed.
   */
  private final Deque<PendingChange> ready = new ArrayDeque<>();

  private long bytes;
  private long snapshotBytes;

  boolean isEmpty() {
    return all.isEmpty();
  }

  /** Returns the total size of the encoded operations. */
  long bytes() {
    return bytes;
  }

  /** Returns the total size of the snapshots that are being saved. */
  long snapshotBytes() {
    return snapshotBytes;
  }

  List<PendingChange> matching(Predicate<PendingChange> condition) {
    return all.stream().filter(condition).toList();
  }

  @Nullable PendingChange lastOf(PendingChange.Lane lane) {
    return lastOfLane.get(lane);
  }

  void add(PendingChange change) {
    all.add(change);
    snapshotBytes += change.snapshotBytes;
    bytes += change.operation.length;
    PendingChange predecessor = lastOfLane.put(change.lane, change);
    if (predecessor == null) {
      ready.add(change);
    } else {
      predecessor.successor = change;
    }
  }

  /**
   * Takes as many ready changes of one epoch as fit into a command. It leaves room for a {@code
   * Close} operation, which the sender may add to advance the partition's clock.
   */
  List<PendingChange> takeBatch(int maxBytes) {
    List<PendingChange> batch = new ArrayList<>();
    long size = 0;
    long keyBytes = 0;
    while (!ready.isEmpty() && batch.size() < JournalLimits.OPERATIONS - 1) {
      PendingChange change = ready.element();
      if (change.hasEnded) {
        release(ready.remove());
        continue;
      }
      size += change.operation.length;
      keyBytes += change.keyBytes;
      boolean fits = size <= maxBytes && keyBytes <= JournalLimits.KEY_BYTES;
      if (!batch.isEmpty() && !(fits && change.epoch.equals(batch.get(0).epoch))) {
        break;
      }
      change.isInFlight = true;
      batch.add(ready.remove());
    }
    return batch;
  }

  /** Puts a change that was in flight back at the front of the queue. */
  void retry(PendingChange change) {
    ready.addFirst(change);
  }

  /**
   * Prepares the next operation of a multi-step change, and puts the change at the end of the
   * queue. Later changes in its lane also get the new deadline, so that they do not time out behind
   * a large deletion.
   */
  void proceed(PendingChange change, long value, long deadline) {
    int before = change.operation.length;
    change.prepare(value, deadline);
    bytes += change.operation.length - before;
    for (PendingChange next = change.successor; next != null; next = next.successor) {
      next.deadline = deadline;
    }
    ready.add(change);
  }

  /**
   * Ends a change that has succeeded or failed. The change keeps its place in its lane until {@link
   * #takeBatch} reaches it or {@link #release} is called for it.
   */
  void end(PendingChange change) {
    all.remove(change);
    bytes -= change.operation.length;
    snapshotBytes -= change.snapshotBytes;
    change.end();
  }

  /** Makes the lane's next change ready, once this one has ended and is not in flight. */
  void release(PendingChange change) {
    if (change.successor == null) {
      lastOfLane.remove(change.lane);
    } else {
      ready.add(change.successor);
    }
  }
}
