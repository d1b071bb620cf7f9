package io.pekkoraft.replicated;

import io.pekkoraft.callback.UserCode;
import io.pekkoraft.values.ValueDigest;
import io.pekkoraft.values.ValueDigest.OfSameObject;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Tells whether a handler has left the state unchanged, by a {@link ValueDigest} before and after
 * it.
 *
 * <p>Nothing says in advance that a command will be refused, and no cheaper test sees a change in
 * place. A digest takes time in proportion to the state, so the digests get a twentieth of the
 * time. That covers every request to a small state, and to a larger one under light load. Other
 * requests go unwatched, and then nothing is claimed about them.
 *
 * <p>Most classes of commands are never refused, and their digests are wasted. So the classes that
 * have had no refusal yet share a second budget, which is a tenth of that size.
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

  private final LongSupplier monotonicNanos;
  private final DigestBudget budget;
  private final DigestBudget budgetOfNeverRefused;
  private final Set<Class<?>> refusedCommands = new HashSet<>();

  StateWatch(LongSupplier monotonicNanos) {
    this.monotonicNanos = monotonicNanos;
    budget = new DigestBudget(20, monotonicNanos.getAsLong());
    budgetOfNeverRefused = new DigestBudget(200, monotonicNanos.getAsLong());
  }

  /** Returns the argument for {@link #after}. Takes a digest only if there is time for it. */
  @Nullable OfSameObject before(Object state) {
    return digestIfDue(state, budget);
  }

  /** Like {@link #before}, for a command of this class. */
  @Nullable OfSameObject beforeCommand(Class<?> command, Object state) {
    return digestIfDue(state, refusedCommands.contains(command) ? budget : budgetOfNeverRefused);
  }

  /** Like {@link #before}, whether or not there is time. */
  @Nullable OfSameObject beforeAtAnyCost(Object state) {
    return digest(state, budget, monotonicNanos.getAsLong());
  }

  Verdict afterRefusal(Class<?> command, @Nullable OfSameObject before, Object state) {
    refusedCommands.add(command);
    return after(before, state);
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

  private @Nullable OfSameObject digestIfDue(Object state, DigestBudget payer) {
    long now = monotonicNanos.getAsLong();
    return payer.hasTimeAt(now) ? digest(state, payer, now) : null;
  }

  private @Nullable OfSameObject digest(Object state, DigestBudget payer, long beganNanos) {
    // The application's own collections may throw, which must not stop the group.
    Optional<OfSameObject> digest =
        UserCode.call(
            () -> Optional.ofNullable(ValueDigest.ofSameObject(state)), thrown -> Optional.empty());
    payer.spend(beganNanos, monotonicNanos.getAsLong() - beganNanos);
    return digest.orElse(null);
  }
}
