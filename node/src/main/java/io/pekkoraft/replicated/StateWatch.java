package io.pekkoraft.replicated;

import io.pekkoraft.callback.UserCode;
import io.pekkoraft.values.ValueDigest;
import io.pekkoraft.values.ValueDigest.OfSameObject;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Tells whether a handler has left the state unchanged, by a {@link ValueDigest} before and after
 * it.
 *
 * <p>Nothing says in advance that a command will be refused, and no cheaper test sees a change in
 * place. A digest takes time in proportion to the state, so the digests get a twentieth of the
 * time. Requests beyond that go unwatched, and then nothing is claimed about them.
 *
 * <p>Most classes of commands are never refused, and their digests are wasted. So until its first
 * refusal, each class has a budget of its own, which is a tenth of that size.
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
  private final Map<Class<?>, DigestBudget> budgetsOfCommands = new HashMap<>();

  StateWatch(LongSupplier monotonicNanos) {
    this.monotonicNanos = monotonicNanos;
    budget = new DigestBudget(20, monotonicNanos.getAsLong());
  }

  /** Returns the argument for {@link #after}. Takes a digest only if there is time for it. */
  @Nullable OfSameObject before(Object state) {
    return digestIfDue(state, budget);
  }

  /** Like {@link #before}, for a command of this class. */
  @Nullable OfSameObject beforeCommand(Class<?> command, Object state) {
    DigestBudget payer = budgetsOfCommands.get(command);
    if (payer == null) {
      payer = new DigestBudget(200, monotonicNanos.getAsLong());
      budgetsOfCommands.put(command, payer);
    }
    return digestIfDue(state, payer);
  }

  /** Like {@link #before}, whether or not there is time. */
  @Nullable OfSameObject beforeAtAnyCost(Object state) {
    return digest(state, budget, monotonicNanos.getAsLong());
  }

  Verdict afterRefusal(Class<?> command, @Nullable OfSameObject before, Object state) {
    budgetsOfCommands.put(command, budget);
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
