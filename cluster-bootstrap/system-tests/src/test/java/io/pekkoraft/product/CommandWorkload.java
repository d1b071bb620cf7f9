package io.pekkoraft.product;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.TypedOutcome;
import io.pekkoraft.api.TypedRaftClient;
import java.time.Duration;

/** Proposes plain commands, and occasionally a typed command that the members cannot decode. */
record CommandWorkload(Run run) implements Workload {
  private static final String KIND = "a command";
  private static final int UNREADABLE_ONE_OF = 5;

  @Override
  public void start(AppProcess process) {
    process.expect(Group.LEDGER, KIND);
    process.every(200, () -> propose(process));
  }

  private void propose(AppProcess process) {
    LedgerCommand command = run.history.newCommand(LedgerCommand.Kind.PLAIN, 0);
    Duration timeout = Duration.ofMillis(run.random.nextInt(1, 3_000));
    if (command.id() % UNREADABLE_ONE_OF == 0) {
      proposeUnreadable(process, timeout);
    }
    run.history.propose(
        process,
        command,
        timeout,
        process.client::propose,
        outcome -> {
          if (outcome instanceof Outcome.Committed) {
            process.served(KIND, command.sentNanos());
          }
        });
  }

  private void proposeUnreadable(AppProcess process, Duration timeout) {
    LedgerCommand command = run.history.newCommand(LedgerCommand.Kind.UNREADABLE, 0);
    var typed =
        TypedRaftClient.of(process.client, run.chance(0.5) ? OlderCodec.NEWER : OlderCodec.CODECS);
    process.request(
        "an unreadable command",
        timeout,
        typed.propose(command, timeout),
        outcome -> {
          if (outcome instanceof TypedOutcome.Unanswered<String> none && !none.mayBeDone()) {
            run.history.refuse(command.id(), none.why());
          }
        });
  }
}
