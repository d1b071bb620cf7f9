package io.pekkoraft.product;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftSession;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;

/**
 * Sends thousands of commands a second through one session, and isolates the session's node for one
 * millisecond.
 */
final class BurstOperation implements Operation {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final int MILLIS = 400;
  private static final int COMMANDS_PER_MILLI = 3;

  @Override
  public String name() {
    return "burst";
  }

  @Override
  public double weight() {
    return 0.4;
  }

  @Override
  public void perform(Run run) {
    Node node = run.any(run.deployment.users());
    AppProcess process = node.process();
    RaftSession session = process.client.session(Duration.ofMinutes(1));
    Set<LedgerCommand> open = new HashSet<>();
    run.story.tell(node + " sends a burst");
    for (int milli = 0; milli < MILLIS; milli++) {
      Runnable heal = milli == 20 ? NetworkFaults.isolate(run, node) : () -> {};
      for (int i = 0; i < COMMANDS_PER_MILLI; i++) {
        LedgerCommand command = run.history.newCommand(LedgerCommand.Kind.PLAIN, 0);
        open.add(command);
        process.after(
            0,
            () ->
                run.history.propose(
                    process,
                    command,
                    TIMEOUT,
                    session::propose,
                    outcome -> {
                      run.require(
                          !(outcome instanceof Outcome.Overloaded),
                          Invariant.NOBODY_STARVES,
                          () -> node + " was refused a request although it was below max-requests");
                      open.remove(command);
                    }));
      }
      run.elapse(1);
      heal.run();
    }
    if (!run.await(6_000, open::isEmpty)) {
      run.fail(Invariant.NOBODY_STARVES, open.size() + " commands of " + node + " still wait");
    }
    process.after(0, session::close);
  }
}
