package io.pekkoraft.product;

import io.pekkoraft.api.RaftHealth;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.cluster.RaftMember;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** The steps in which an application stops and deletes groups while its processes run. */
final class GroupControl {
  static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final int ATTEMPTS = 20;

  private GroupControl() {}

  /**
   * Stops the {@link Ledger} group on these nodes at the same time, and waits until that is done.
   */
  static void stopLedger(Run run, List<Node> nodes) {
    run.service.disturb();
    run.story.tell("the ledger is stopped at " + nodes);
    List<CompletableFuture<?>> stops =
        nodes.stream().<CompletableFuture<?>>map(node -> beginStop(run, node)).toList();
    run.await(TIMEOUT.toMillis() * 2, () -> stops.stream().allMatch(CompletableFuture::isDone));
    if (!stops.stream().allMatch(stop -> stop.isDone() && !stop.isCompletedExceptionally())) {
      run.fail(Invariant.DEADLINES, "the ledger has not stopped at " + nodes + ": " + stops);
    }
    nodes.forEach(node -> requireAliveButNotReady(run, node));
  }

  private static CompletableFuture<?> beginStop(Run run, Node node) {
    if (node.kind == Node.Kind.WITNESS) {
      run.story.reached(Situation.WITNESS_STOPPED);
    }
    AppProcess process = node.process();
    RaftMember member = process.member(Group.LEDGER);
    process.isLedgerStopped = true;
    return process.begin(() -> member.stop(TIMEOUT));
  }

  private static void requireAliveButNotReady(Run run, Node node) {
    AppProcess process = node.process();
    RaftHealth health = process.ask(() -> PekkoRaft.get(process.system).health());
    // A process that has left its Cluster needs a restart, so it is not alive, whatever state its
    // groups are in.
    boolean isInCluster = !health.reason().contains("stops its entities and singletons for good");
    run.require(
        health.alive() == isInCluster && !health.ready(),
        Invariant.STOP_IS_NO_FAILURE,
        () -> node + " has stopped the ledger, and reports " + health);
  }

  static void startLedger(Run run, Node node) {
    run.story.tell("the ledger is started again at " + node);
    node.process().startLedger();
  }

  /**
   * Deletes a stopped group. The deletion is retried, because it is refused until the other members
   * know that this member has been removed.
   */
  static void delete(Run run, Node node, String group) {
    AppProcess process = node.process();
    Throwable failure = null;
    for (int i = 0; i < ATTEMPTS; i++) {
      failure = process.ask(() -> beginDelete(process, group));
      run.story.tell(node + " deletes " + group + ": " + (failure == null ? "done" : failure));
      if (failure == null) {
        if (node.kind == Node.Kind.WITNESS) {
          run.story.reached(Situation.WITNESS_DELETED);
        }
        return;
      }
      run.elapse(500);
    }
    run.fail(Invariant.SERVICE_RETURNS, node + " cannot delete " + group + ": " + failure);
  }

  /** Starts a deletion, which yields its failure or null. Must be called inside the process. */
  static CompletionStage<@Nullable Throwable> beginDelete(AppProcess process, String group) {
    return PekkoRaft.get(process.system)
        .delete(group, TIMEOUT)
        .<@Nullable Throwable>handle((done, failure) -> failure);
  }
}
