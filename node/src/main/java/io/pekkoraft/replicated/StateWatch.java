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
 * refusal, each class may use only a tenth of that time.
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

  /** The further limit of each class of commands, or null if one of the class has been refused. */
  private final Map<Class<?>, @Nullable DigestBudget> shares = new HashMap<>();

  StateWatch(LongSupplier monotonicNanos) {
    this.monotonicNanos = monotonicNanos;
    budget = new DigestBudget(20, monotonicNanos.getAsLong());
  }

  /** Returns the argument for {@link #after}. Takes a digest only if there is time for it. */
  @Nullable OfSameObject before(Object state) {
    long now = monotonicNanos.getAsLong();
    return budget.hasTimeAt(now) ? digest(state, null, now) : null;
  }

  /** Like {@link #before}, for a command of this class. */
  @Nullable OfSameObject beforeCommand(Class<?> command, Object state) {
    long now = monotonicNanos.getAsLong();
    if (!shares.containsKey(command)) {
      shares.put(command, new DigestBudget(200, now));
    }
    DigestBudget share = shares.get(command);
    boolean hasTime = budget.hasTimeAt(now) && (share == null || share.hasTimeAt(now));
    return hasTime ? digest(state, share, now) : null;
  }

  /** Like {@link #before}, whether or not there is time. */
  @Nullable OfSameObject beforeAtAnyCost(Object state) {
    return digest(state, null, monotonicNanos.getAsLong());
  }

  Verdict afterRefusal(Class<?> command, @Nullable OfSameObject before, Object state) {
    shares.put(command, null);
    return after(before, state);
  }

  /** A query runs on one member only, so it must not even fill a field that members compare. */
  boolean hasQueryChanged(@Nullable OfSameObject before, Object state) {
    if (before == null) {
      return false;
    }
    OfSameObject after = beforeAtAnyCost(state);
    return after == null
        || after.compared() != before.compared()
        || verdict(before, after) == Verdict.CHANGED;
  }

  Verdict after(@Nullable OfSameObject before, Object state) {
    return before == null ? Verdict.UNKNOWN : verdict(before, beforeAtAnyCost(state));
  }

  private static Verdict verdict(OfSameObject before, @Nullable OfSameObject after) {
    if (after == null || after.content() != before.content()) {
      return Verdict.CHANGED;
    }
    if (after.filled() != before.filled()) {
      return Verdict.FILLED;
    }
    return after.details() == before.details() ? Verdict.UNCHANGED : Verdict.CHANGED;
  }

  private @Nullable OfSameObject digest(
      Object state, @Nullable DigestBudget share, long beganNanos) {
    // The application's own collections may throw, which must not stop the group.
    Optional<OfSameObject> digest =
        UserCode.call(
            () -> Optional.ofNullable(ValueDigest.ofSameObject(state)), thrown -> Optional.empty());
    long nanos = monotonicNanos.getAsLong() - beganNanos;
    budget.spend(beganNanos, nanos);
    if (share != null) {
      share.spend(beganNanos, nanos);
    }
    return digest.orElse(null);
  }
}
