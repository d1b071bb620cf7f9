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
 * The unanswered changes of a client. At most one change of each lane is ready or in flight, so
 * commands may overtake each other and be repeated without changing the order within a lane. It is
 * not thread-safe.
 */
final class ChangeQueue {
  private final Set<PendingChange> all = new LinkedHashSet<>();
  private final Map<PendingChange.Lane, PendingChange> lastOfLane = new HashMap<>();

  /** The first changes of their lanes. Those that have ended meanwhile are skipped when taken. */
  private final Deque<PendingChange> ready = new ArrayDeque<>();

  private long bytes;
  private long snapshotBytes;

  boolean isEmpty() {
    return all.isEmpty();
  }

  /** The size of the operations of all changes. */
  long bytes() {
    return bytes;
  }

  /** The whole size of the snapshots that are being saved. */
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

  /** Takes the ready changes that fit into one command, beside a close, and belong to one epoch. */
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

  /** Puts a change that was in flight before all others. */
  void retry(PendingChange change) {
    ready.addFirst(change);
  }

  /**
   * Gives a change that was in flight its next operation, and puts it behind the others. The rest
   * of its lane gets the new deadline too, so that a large deletion does not fail the next write.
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

  /** Ends a change. It keeps its place in its lane until it is taken or {@link #release}d. */
  void end(PendingChange change) {
    all.remove(change);
    bytes -= change.operation.length;
    snapshotBytes -= change.snapshotBytes;
    change.end();
  }

  /** Lets the next change of a lane follow one that has ended and is not in flight. */
  void release(PendingChange change) {
    if (change.successor == null) {
      lastOfLane.remove(change.lane);
    } else {
      ready.add(change.successor);
    }
  }
}
