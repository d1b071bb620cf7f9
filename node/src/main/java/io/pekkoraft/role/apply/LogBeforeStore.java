package io.pekkoraft.role.apply;

import io.pekkoraft.role.context.NodeContext;

/**
 * Keeps the state machine's store, which is an embedded database, from committing entries that are
 * not in this member's durable log. A member applies entries once a majority has stored them, even
 * if its own disk is behind. If the store committed that state, a group recovered from this member
 * alone would have a store that is ahead of its log.
 *
 * <p>Under constant load, the slowest member's log on disk is always behind its applied state, so
 * its store could never commit. While a commit of the store is waiting, the member therefore
 * applies only entries that are on its own disk. Reads must continue when a disk is full or hangs,
 * so this limit is lifted if a log write takes too long. The time allowed is the duration of the
 * previous write plus one election timeout.
 */
final class LogBeforeStore {
  private static final int SLOWEST_WRITE_ELECTION_TIMEOUTS = 10;

  private final NodeContext node;

  private boolean commitWaits;
  private long seenDurableIndex = -1;
  private long seenNanos;
  private long patienceNanos;

  LogBeforeStore(NodeContext node) {
    this.node = node;
  }

  /** Returns whether the store may commit its state at this index now. If not, the commit waits. */
  boolean requestCommit(long index) {
    long durable = node.durableIndex();
    if (index > durable && durable != seenDurableIndex) {
      long now = node.monotonicNanos();
      long timeout = node.settings().electionTimeoutNanos();
      // The time since the previous commit request shows how long the last disk write took. If that
      // request is very old, it must have been abandoned, so its age says nothing about the disk.
      boolean timedLastWrite =
          commitWaits && now - seenNanos < SLOWEST_WRITE_ELECTION_TIMEOUTS * timeout;
      patienceNanos = timeout + (timedLastWrite ? now - seenNanos : 0);
      seenDurableIndex = durable;
      seenNanos = now;
    }
    commitWaits = index > durable;
    return !commitWaits;
  }

  /** Returns whether the last commit request was postponed. */
  boolean commitWaits() {
    return commitWaits;
  }

  /**
   * Lifts the limit on applying entries. The limit can return after the disk has finished another
   * write.
   */
  void release() {
    patienceNanos = 0;
  }

  /** Returns the last index that may be applied now, which is at most {@code through}. */
  long limit(long through) {
    boolean holdsBack = commitWaits && node.monotonicNanos() - seenNanos < patienceNanos;
    return holdsBack ? Math.min(through, node.durableIndex()) : through;
  }
}
