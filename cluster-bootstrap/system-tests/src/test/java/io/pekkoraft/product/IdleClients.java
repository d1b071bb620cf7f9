package io.pekkoraft.product;

import io.pekkoraft.api.RaftClient;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.api.ReadOutcome;
import io.pekkoraft.cluster.DistantGroup;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Keeps remote clients idle during operations and faults, and, after each round of a {@link Run},
 * sends the first request through one of them. Active only in runs with the feature {@code SLEEP}.
 */
final class IdleClients {
  /**
   * The more idle clients a process has, the less often each polls its group. This number is enough
   * to reach the longest polling interval.
   */
  private static final int CLIENTS = 20;

  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  private final Run run;
  private final Deque<DistantGroup> unused = new ArrayDeque<>();
  private @Nullable AppProcess owner;

  IdleClients(Run run) {
    this.run = run;
  }

  /** Must be called while all groups are healthy. */
  void check() {
    if (!run.mix.has(Mix.Feature.SLEEP)) {
      return;
    }
    for (Node node : run.deployment.select(one -> one.kind == Node.Kind.CLIENT)) {
      AppProcess process = node.process();
      if (process.equals(owner)) {
        requireService(process, unused.remove());
      } else {
        owner = process;
        unused.clear();
        node.machine.run(() -> open(process));
      }
    }
  }

  private void open(AppProcess process) {
    for (int i = 0; i < CLIENTS; i++) {
      unused.add(DistantGroup.find(process.system, Group.LEDGER.id));
    }
  }

  /**
   * Reads through a view of the client that is bound to one epoch. The read fails if the client has
   * bound the view to a stale epoch.
   */
  private void requireService(AppProcess process, DistantGroup client) {
    RaftClient view = client.inEpoch(0);
    ReadOutcome read =
        process.ask(() -> view.read(new byte[0], ReadConsistency.linearizable(), TIMEOUT));
    // Leader balancing may be transferring the leadership right now.
    run.await(2_000, () -> run.deployment.leader(Group.LEDGER) != null);
    long epoch =
        Objects.requireNonNull(run.deployment.leader(Group.LEDGER)).process().client.epoch();
    run.require(
        (read instanceof ReadOutcome.Answered || run.mix.has(Mix.Feature.THROWING_CODE))
            && view.epoch() == epoch,
        Invariant.IDLE_CLIENT_IS_SERVED,
        () -> "it got %s in epoch %x, and the group is in %x".formatted(read, view.epoch(), epoch));
    run.story.reached(Situation.IDLE_CLIENT_SERVED);
  }
}
