package io.pekkoraft.machine;

import io.pekkoraft.api.WaitingEffects;
import io.pekkoraft.layout.SessionRequest;
import io.pekkoraft.machine.EffectTable.Waiting;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;

/** Shows a member's waiting effects to operators. Thread-safe. */
public final class EffectWatch {
  /** The most effects that {@link #waiting} lists. */
  public static final int MOST_LISTED = 100;

  /** The age from which a waiting effect is reported as a problem. */
  private static final Duration TOO_OLD = Duration.ofMinutes(1);

  private final LongSupplier monotonicNanos;
  private volatile EffectTable table = new EffectTable();

  public EffectWatch(LongSupplier monotonicNanos) {
    this.monotonicNanos = monotonicNanos;
  }

  long nowNanos() {
    return monotonicNanos.getAsLong();
  }

  /** Called by the state machine's thread after it has applied entries or restored a state. */
  void show(EffectTable present) {
    if (!present.isEmpty()) {
      present.noteArrivals(nowNanos());
    }
    table = present;
  }

  public WaitingEffects waiting() {
    return waiting(MOST_LISTED);
  }

  private WaitingEffects waiting(int listed) {
    EffectTable present = table;
    List<WaitingEffects.Entry> oldest =
        present.waiting().stream().limit(listed).map(this::entry).toList();
    return new WaitingEffects(Math.max(oldest.size(), present.waiting().size()), oldest);
  }

  private WaitingEffects.Entry entry(Waiting one) {
    Duration age = Duration.ofNanos(one.hasArrived ? nowNanos() - one.arrivedNanos : 0);
    return new WaitingEffects.Entry(one.effect.id(), age, one.failures, one.lastFailure);
  }

  /** Returns the request that removes an effect, or nothing if no effect has this id. */
  public Optional<SessionRequest> removal(String id) {
    return table.waiting().stream()
        .filter(one -> one.effect.id().equals(id))
        .findFirst()
        .map(Waiting::removal);
  }

  /** Describes the effects if one has waited for too long, and is otherwise empty. */
  public String trouble() {
    WaitingEffects effects = waiting(1);
    return effects.age().compareTo(TOO_OLD) < 0
        ? ""
        : ("effects wait to be carried out: %d, the oldest for %d min. List them, or give one up,"
                + " with raft effects")
            .formatted(effects.count(), effects.age().toMinutes());
  }
}
