package io.pekkoraft.host;

import io.pekkoraft.api.RaftStatus;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Caches a member's latest status, as a fallback for when its actor does not answer. Thread-safe.
 */
final class LastStatus {
  /**
   * The time without an answer after which the member counts as failed. It is long because the
   * member may only be overloaded, and reporting a failure may trigger a restart.
   */
  private static final long FAILURE_TIMEOUT_NANOS = Duration.ofSeconds(30).toNanos();

  private final LongSupplier clock;
  private final BooleanSupplier ended;
  private RaftStatus status;
  private long silentSinceNanos;
  private boolean answers = true;

  /**
   * @param clock monotonic, in nanoseconds
   * @param ended tells whether the member's actor has stopped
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

  /**
   * Returns the cached status, with the leader set to unknown. The role is FAILED if the actor has
   * stopped or has not answered for a long time.
   */
  synchronized RaftStatus silent() {
    long now = clock.getAsLong();
    if (answers) {
      answers = false;
      silentSinceNanos = now;
    }
    boolean failed = ended.getAsBoolean() || now - silentSinceNanos >= FAILURE_TIMEOUT_NANOS;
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
