package io.pekkoraft.product;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.api.WaitingEffects;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Proposes commands that start timers or request effects. Each confirmed effect must be delivered,
 * although others always fail or never end. An operator gives those up after a while. In some runs,
 * one command during a fault finds the table of timers full.
 */
final class EffectWorkload implements Workload {
  private final Run run;
  private final List<Owed> owed = new ArrayList<>();

  /** The number of commands during faults before the one that overfills the table. */
  private long untilFullTable;

  private record Owed(Era era, LedgerCommand command) {}

  /** The failure of an effect that can never succeed. */
  static final class Hopeless extends Exception {
    private static final long serialVersionUID = 1L;

    Hopeless() {
      super(null, null, false, false);
    }
  }

  EffectWorkload(Run run) {
    this.run = run;
    SplittableRandom random = run.mix.stream("full table");
    untilFullTable = random.nextInt(8) == 0 ? random.nextInt(50) : Long.MAX_VALUE;
  }

  @Override
  public void start(AppProcess process) {
    process.every(300, () -> propose(process));
    process.every(5_000, () -> giveUpHopeless(process));
  }

  private static void giveUpHopeless(AppProcess process) {
    if (process.client instanceof RaftGroup member) {
      for (WaitingEffects.Entry effect : member.waitingEffects().oldest()) {
        if (effect.lastFailure().equals(Hopeless.class.getName())
            && effect.age().toSeconds() >= 20) {
          var unused = member.giveUpEffect(effect.id(), Duration.ofSeconds(3));
        }
      }
    }
  }

  private void propose(AppProcess process) {
    Era era = run.history.era();
    boolean isEffect = run.chance(0.5);
    LedgerCommand command =
        run.history.newCommand(isEffect ? LedgerCommand.Kind.EFFECT : kindOfTimer(), 0);
    run.history.propose(
        process,
        command,
        Duration.ofSeconds(3),
        process.client::propose,
        outcome -> {
          if (isEffect && outcome instanceof Outcome.Committed) {
            owed.add(new Owed(era, command));
          }
        });
  }

  private LedgerCommand.Kind kindOfTimer() {
    return run.isFaultPhase && untilFullTable-- == 0
        ? LedgerCommand.Kind.TOO_MANY_TIMERS
        : LedgerCommand.Kind.TIMER;
  }

  @Override
  public List<String> missing(long since) {
    owed.removeIf(one -> one.era != run.history.era() || run.effects.hasEffectOf(one.command.id()));
    return owed.stream()
        .filter(one -> one.command.sentNanos() < since)
        .map(one -> "the effect of command " + one.command.id())
        .toList();
  }
}
