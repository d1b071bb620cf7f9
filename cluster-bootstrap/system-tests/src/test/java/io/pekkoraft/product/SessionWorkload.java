package io.pekkoraft.product;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftClient;
import io.pekkoraft.api.RaftSession;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;

/**
 * Proposes commands through sessions, and replaces each session that ends.
 *
 * @param kind the name under which successful requests are reported
 * @param sessions the number of sessions per process, which are used in turn
 */
record SessionWorkload(Run run, String kind, int sessions) implements Workload {

  static Workload one(Run run) {
    return new SessionWorkload(run, "a command of a session", 1);
  }

  /** Uses sessions like a connection pool: all are opened at the start, and each is mostly idle. */
  static Workload pool(Run run) {
    return new SessionWorkload(run, "a command of a pooled session", 12);
  }

  @Override
  public void start(AppProcess process) {
    process.expect(Group.LEDGER, kind);
    Queue<User> users = new ArrayDeque<>();
    for (int i = 0; i < sessions; i++) {
      users.add(new User(process));
    }
    users.stream().skip(1).forEach(User::propose);
    process.every(
        200,
        () -> {
          User next = users.remove();
          users.add(next);
          next.propose();
        });
  }

  private final class User {
    private final AppProcess process;
    private RaftClient client;
    private RaftSession session;
    private long id;

    User(AppProcess process) {
      this.process = process;
      this.client = process.client;
      this.session = open();
    }

    private RaftSession open() {
      return client.session(run.chance(0.5) ? AppProcess.TIME_TO_LIVE : Duration.ofMinutes(1));
    }

    @SuppressWarnings("ReferenceEquality") // identity is meant
    void propose() {
      if (client != process.client) { // the group was started again, with a new handle
        client = process.client;
        reopen();
      }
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
        process.served(kind, command.sentNanos());
      } else if (outcome instanceof Outcome.Rejected) {
        run.story.reached(Situation.SESSION_ENDED);
        reopen();
      }
    }

    private void reopen() {
      RaftSession over = session;
      session = open();
      id = 0;
      over.close();
    }
  }
}
