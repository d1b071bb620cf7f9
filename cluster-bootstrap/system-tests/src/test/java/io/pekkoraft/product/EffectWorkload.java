package io.pekkoraft.product;

import io.pekkoraft.api.Outcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Proposes commands that start timers or request effects. Each confirmed effect must be delivered.
 */
final class EffectWorkload implements Workload {
  private final Run run;
  private final List<Owed> owed = new ArrayList<>();

  private record Owed(Era era, LedgerCommand command) {}

  EffectWorkload(Run run) {
    this.run = run;
  }

  @Override
  public void start(AppProcess process) {
    process.every(300, () -> propose(process));
  }

  private void propose(AppProcess process) {
    Era era = run.history.era();
    boolean isEffect = run.chance(0.5);
    LedgerCommand command =
        run.history.newCommand(isEffect ? LedgerCommand.Kind.EFFECT : LedgerCommand.Kind.TIMER, 0);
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

  @Override
  public List<String> missing(long since) {
    owed.removeIf(one -> one.era != run.history.era() || run.effects.hasEffectOf(one.command.id()));
    return owed.stream()
        .filter(one -> one.command.sentNanos() < since)
        .map(one -> "the effect of command " + one.command.id())
        .toList();
  }
}
