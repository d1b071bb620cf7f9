package io.pekkoraft.product;

import io.pekkoraft.api.Outcome;
import java.time.Duration;

/** Plain commands. */
record CommandWorkload(Run run) implements Workload {
  private static final String KIND = "a command";

  @Override
  public void start(AppProcess process) {
    process.expect(Group.LEDGER, KIND);
    process.every(200, () -> propose(process));
  }

  private void propose(AppProcess process) {
    LedgerCommand command = run.history.newCommand(LedgerCommand.Kind.PLAIN, 0);
    run.history.propose(
        process,
        command,
        Duration.ofMillis(run.random.nextInt(1, 3_000)),
        process.client::propose,
        outcome -> {
          if (outcome instanceof Outcome.Committed) {
            process.served(KIND, command.sentNanos());
          }
        });
  }
}
