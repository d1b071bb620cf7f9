package io.pekkoraft.product;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftSession;
import java.time.Duration;

/** Commands in a session. When the session is over, another one is opened. */
record SessionWorkload(Run run) implements Workload {
  private static final String KIND = "a command of a session";

  @Override
  public void start(AppProcess process) {
    process.expect(KIND);
    process.every(200, new User(process)::propose);
  }

  private final class User {
    private final AppProcess process;
    private RaftSession session;
    private long id;

    User(AppProcess process) {
      this.process = process;
      this.session = open();
    }

    private RaftSession open() {
      return process.client.session(
          run.chance(0.5) ? AppProcess.TIME_TO_LIVE : Duration.ofMinutes(1));
    }

    void propose() {
      RaftSession used = session;
      LedgerCommand command = run.history.newCommand(LedgerCommand.Kind.PLAIN, 0);
      run.history.propose(
          process,
          command,
          Duration.ofMillis(run.random.nextInt(1, 6_000)),
          used::propose,
          outcome -> {
            if (used == session) {
              answered(command, outcome);
            }
          });
    }

    private void answered(LedgerCommand command, Outcome outcome) {
      if (outcome instanceof Outcome.Committed) {
        run.require(
            id == 0 || id == session.id(),
            Invariant.SESSION_IDENTITY,
            () -> "session " + id + " of " + process.node + " has become " + session.id());
        id = session.id();
        process.served(KIND, command.sentNanos());
      } else if (outcome instanceof Outcome.Rejected) {
        run.story.reached(Situation.SESSION_ENDED);
        RaftSession over = session;
        session = open();
        id = 0;
        over.close();
      }
    }
  }
}
