package io.pekkoraft.replicated;

import io.pekkoraft.callback.UserCode;
import io.pekkoraft.values.ValueDigest;
import io.pekkoraft.values.ValueDigest.OfSameObject;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Tells whether a handler has left the state unchanged, by a {@link ValueDigest} before and after
 * it.
 *
 * <p>Nothing says in advance that a command will be refused, and no cheaper test sees a change in
 * place. A digest takes time in proportion to the state, so the digests get at most a twentieth of
 * the time. That covers every request to a small state, and to a larger one under light load. Other
 * requests go unwatched, and then nothing is claimed about them.
 */
final class StateWatch {
  /** What a handler has done to the state. */
  enum Verdict {
    UNCHANGED,
    CHANGED,

    /** A field has been given its first value. That may have filled a cache, or be a change. */
    FILLED,
    UNKNOWN
  }

  /** The time that digests may take in one burst, after a quiet period. */
  private static final long BURST_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

  /** A digest uses up this multiple of the time that it takes. */
  private static final long LEAST_FACTOR = 20;

  /**
   * The factor is at least the digest's time in this unit. A long digest delays a request
   * noticeably, so it must be rarer.
   */
  private static final long FACTOR_NANOS = TimeUnit.MICROSECONDS.toNanos(250);

  private static final long MOST_FACTOR = 1000;

  private final LongSupplier monotonicNanos;
  private long dueNanos;
  private long tookNanos;

  StateWatch(LongSupplier monotonicNanos) {
    this.monotonicNanos = monotonicNanos;
    dueNanos = monotonicNanos.getAsLong() - LEAST_FACTOR * BURST_NANOS;
  }

  /** Returns the argument for {@link #after}. Takes a digest only if there is time for it. */
  @Nullable OfSameObject before(Object state) {
    long now = monotonicNanos.getAsLong();
    return now - dueNanos < 0 ? null : digest(state, now);
  }

  /** Like {@link #before}, whether or not there is time. */
  @Nullable OfSameObject beforeAtAnyCost(Object state) {
    return digest(state, monotonicNanos.getAsLong());
  }

  Verdict after(@Nullable OfSameObject before, Object state) {
    if (before == null) {
      return Verdict.UNKNOWN;
    }
    OfSameObject after = beforeAtAnyCost(state);
    if (after == null || after.content() != before.content()) {
      return Verdict.CHANGED;
    }
    if (after.filled() != before.filled()) {
      return Verdict.FILLED;
    }
    return after.details() == before.details() ? Verdict.UNCHANGED : Verdict.CHANGED;
  }

  private @Nullable OfSameObject digest(Object state, long beganNanos) {
    // The application's own collections may throw, which must not stop the group.
    Optional<OfSameObject> digest =
        UserCode.call(
            () -> Optional.ofNullable(ValueDigest.ofSameObject(state)), thrown -> Optional.empty());
    long nanos = monotonicNanos.getAsLong() - beganNanos;
    // Ignore a single slow digest: class loading or a process pause may have delayed it.
    long usualNanos = Math.min(tookNanos, nanos);
    tookNanos = nanos;
    long earliestNanos = beganNanos - LEAST_FACTOR * BURST_NANOS;
    long factor = Math.max(LEAST_FACTOR, Math.min(MOST_FACTOR, usualNanos / FACTOR_NANOS));
    dueNanos = (dueNanos - earliestNanos < 0 ? earliestNanos : dueNanos) + factor * usualNanos;
    return digest.orElse(null);
  }
}
