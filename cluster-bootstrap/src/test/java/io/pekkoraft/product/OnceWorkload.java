package io.pekkoraft.product;

import io.pekkoraft.api.Outcome;
import java.time.Duration;

/** Commands with an idempotency key, which are retried at any process, also after a success. */
record OnceWorkload(Run run) implements Workload {
  private static final String KIND = "a command with a key";
  private static final int ATTEMPTS = 4;

  @Override
  public void start(AppProcess process) {
    process.expect(Group.LEDGER, KIND);
    process.every(
        400, () -> propose(process, run.history.newCommand(LedgerCommand.Kind.PLAIN, 0), 1));
  }

  private void propose(AppProcess process, LedgerCommand command, int attempt) {
    Era era = run.history.era();
    Duration timeout = Duration.ofMillis(run.random.nextInt(1, 1_000));
    process.request(
        KIND,
        timeout,
        process.client.proposeOnce(
            "key " + command.id(), Duration.ofHours(1), command.toBytes(), timeout),
        outcome -> {
          if (outcome instanceof Outcome.Committed committed) {
            run.history.confirm(process, command, era, committed);
            process.served(KIND, command.sentNanos());
          }
          if (attempt < ATTEMPTS && (!(outcome instanceof Outcome.Committed) || run.chance(0.2))) {
            retry(command, attempt + 1);
          }
        });
  }

  private void retry(LedgerCommand command, int attempt) {
    AppProcess other = run.any(run.deployment.users()).process();
    run.story.reached(Situation.RETRY_AT_ANOTHER_PROCESS);
    other.after(run.random.nextInt(1_000), () -> propose(other, command, attempt));
  }
}
