package io.pekkoraft.journal.client;

import io.pekkoraft.api.RaftClient;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The client's view of the group during one epoch, and what it has seen there. Log indexes repeat
 * in the next epoch, so the client then starts again with a new instance. Thread-safe.
 */
final class GroupEpoch {
  private final RaftClient view;
  private final long firstCount;
  private final AtomicLong seenIndex = new AtomicLong();

  GroupEpoch(RaftClient view, long firstCount) {
    this.view = view;
    this.firstCount = firstCount;
  }

  /** The group, which rejects requests once it is in another epoch. */
  RaftClient view() {
    return view;
  }

  /** The epoch, or 0 until a request was served. */
  long number() {
    return view.epoch();
  }

  /** The client's count when this epoch replaced another one, or 0 if it is the first. */
  long firstCount() {
    return firstCount;
  }

  long seenIndex() {
    return seenIndex.get();
  }

  void saw(long index) {
    seenIndex.accumulateAndGet(index, Math::max);
  }
}
