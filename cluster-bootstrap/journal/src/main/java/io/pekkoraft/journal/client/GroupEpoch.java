package io.pekkoraft.journal.client;

import io.pekkoraft.client.EpochBinding;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The client's state for one epoch of the group. Log indexes can repeat in the next epoch, so the
 * client creates a new instance for each epoch. Thread-safe.
 */
final class GroupEpoch {
  /**
   * The maximum size of {@link #known}. If a persistence id is evicted from that set, its next
   * write fails, and the entity has to recover again.
   */
  private static final int MAX_KNOWN = 100_000;

  private final EpochBinding binding;
  private final long firstCount;
  private final AtomicLong seenIndex = new AtomicLong();

  /** The persistence ids that were read or written in this epoch, the most recent last. */
  private final Set<PendingChange.Lane> known = new LinkedHashSet<>();

  /**
   * @param number the epoch, or 0 to adopt the epoch in which the first request is served
   */
  GroupEpoch(long number, long firstCount) {
    this.binding = new EpochBinding(number);
    this.firstCount = firstCount;
  }

  EpochBinding binding() {
    return binding;
  }

  /** Returns the epoch, or 0 until a request has been served. */
  long number() {
    return binding.epoch();
  }

  /**
   * Returns the value that the client's request counter had when the client switched to this epoch,
   * or 0 if this is the client's first epoch.
   */
  long firstCount() {
    return firstCount;
  }

  /** Records that this process has read or written the id in this epoch. */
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

  /** Returns whether this process's view of the id may come from an earlier epoch. */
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
