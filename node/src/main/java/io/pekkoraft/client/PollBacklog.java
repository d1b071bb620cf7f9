package io.pekkoraft.client;

import java.util.function.LongSupplier;

/**
 * The polls that the remote clients of this process have sent to one other process, numbered in
 * order. A thousand clients can send more polls than that process can answer. Further polls would
 * only add to its queue, and each client would take the delay for a lost member. So a client waits
 * while its poll is in a long queue that moves. That wait ends when the process falls silent or
 * answers a later poll. Thread-safe.
 */
final class PollBacklog {
  /** A queue up to this length makes no client wait. */
  private static final int HARMLESS = 100;

  private final LongSupplier monotonicNanos;
  private final long silenceNanos;
  private long newestSent;
  private long newestAnswered;
  private long answeredNanos;

  /**
   * @param silenceNanos after this time without an answer, the queue no longer counts as moving
   */
  PollBacklog(LongSupplier monotonicNanos, long silenceNanos) {
    this.monotonicNanos = monotonicNanos;
    this.silenceNanos = silenceNanos;
    this.answeredNanos = monotonicNanos.getAsLong() - silenceNanos;
  }

  /** Returns the number of a poll that is sent now. The first is 1. */
  synchronized long add() {
    return ++newestSent;
  }

  synchronized void answered(long poll) {
    newestAnswered = Math.max(newestAnswered, poll);
    answeredNanos = monotonicNanos.getAsLong();
  }

  /** Whether this poll probably still waits in a long queue that moves. */
  synchronized boolean holds(long poll) {
    return poll > newestAnswered
        && newestSent - newestAnswered > HARMLESS
        && monotonicNanos.getAsLong() - answeredNanos < silenceNanos;
  }
}
