package io.pekkoraft.journal.client;

import io.pekkoraft.client.EpochBinding;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The client's view of the group during one epoch, and what it has seen there. Log indexes repeat
 * in the next epoch, so the client then starts again with a new instance. Thread-safe.
 */
final class GroupEpoch {
  /** An entity whose id is forgotten fails at its next write, and recovers. */
  private static final int MAX_KNOWN = 100_000;

  private final EpochBinding binding;
  private final long firstCount;
  private final AtomicLong seenIndex = new AtomicLong();

  /** The ids that were read or written in this epoch, the most recent last. */
  private final Set<PendingChange.Lane> known = new LinkedHashSet<>();

  /**
   * @param number 0 for the epoch that serves the first request
   */
  GroupEpoch(long number, long firstCount) {
    this.binding = new EpochBinding(number);
    this.firstCount = firstCount;
  }

  EpochBinding binding() {
    return binding;
  }

  /** The epoch, or 0 until a request was served. */
  long number() {
    return binding.epoch();
  }

  /** The client's count when this epoch replaced another one, or 0 if it is the first. */
  long firstCount() {
    return firstCount;
  }

  /** Notes that this process has read or written the present state of an id. */
  void know(PendingChange.Lane lane) {
    if (firstCount == 0) {
      return;
    }
    synchronized (known) {
      known.remove(lane);
      known.add(lane);
      if (known.size() > MAX_KNOWN) {
        known.remove(known.iterator().next());
      }
    }
  }

  /** Whether this process may know the id only from an earlier epoch. */
  boolean mayBeOutdated(PendingChange.Lane lane) {
    synchronized (known) {
      return firstCount != 0 && !known.contains(lane);
    }
  }

  long seenIndex() {
    return seenIndex.get();
  }

  void saw(long index) {
    seenIndex.accumulateAndGet(index, Math::max);
  }
}
