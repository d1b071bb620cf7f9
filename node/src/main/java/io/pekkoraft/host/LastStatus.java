package io.pekkoraft.host;

import io.pekkoraft.api.RaftStatus;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * The status that a member gave last, for when its actor no longer answers. Safe for use by any
 * thread.
 */
final class LastStatus {
  /** Restarting a busy process makes it worse, so only this long a silence counts as failure. */
  private static final long PATIENCE_NANOS = Duration.ofSeconds(30).toNanos();

  private final LongSupplier clock;
  private final BooleanSupplier ended;
  private RaftStatus status;
  private long silentSinceNanos;
  private boolean answers = true;

  /**
   * @param clock monotonic, in nanoseconds
   * @param ended whether the actor is gone
   */
  LastStatus(RaftStatus first, LongSupplier clock, BooleanSupplier ended) {
    this.status = first;
    this.clock = clock;
    this.ended = ended;
  }

  synchronized void update(RaftStatus newest) {
    status = newest;
    answers = true;
  }

  /** As it was, without a leader; failed if the actor is gone, or has been silent for long. */
  synchronized RaftStatus silent() {
    long now = clock.getAsLong();
    if (answers) {
      answers = false;
      silentSinceNanos = now;
    }
    boolean failed = ended.getAsBoolean() || now - silentSinceNanos >= PATIENCE_NANOS;
    RaftStatus was = status;
    return new RaftStatus(
        was.group(),
        was.node(),
        failed ? RaftStatus.Role.FAILED : RaftStatus.Role.RECOVERING,
        was.term(),
        null,
        was.commitIndex(),
        was.appliedIndex(),
        was.durableIndex(),
        was.lastIndex(),
        was.firstIndex(),
        was.snapshotIndex(),
        was.configuration(),
        "this member's actor does not answer: it has stopped or is overloaded");
  }
}
