package io.pekkoraft.product;

import io.pekkoraft.api.RaftHealth;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.cluster.PekkoRaft;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** The liveness check: after the faults end, every workload must make progress in every process. */
final class Service {
  private static final long LIMIT_NANOS = Duration.ofSeconds(25).toNanos();

  /** The extra time that the check allows if it is waiting only for journal partitions to move. */
  private static final long MOVES_NANOS = Duration.ofSeconds(60).toNanos();

  private final Run run;
  private long checkBegan = -1;
  private boolean isDisturbed = true;

  Service(Run run) {
    this.run = run;
  }

  /** Advances time until all workloads make progress and all groups have the intended members. */
  void await() {
    checkBegan = run.now();
    while (true) {
      run.elapse(200);
      run.deployment.present().forEach(this::supervise);
      List<String> missing = missing();
      List<String> wrong = missing.isEmpty() ? Membership.problems(run) : List.of();
      if (missing.isEmpty() && wrong.isEmpty()) {
        break;
      }
      if (run.now() - checkBegan > LIMIT_NANOS / 2) {
        run.deployment.select(node -> node.hasSecondPartitions).forEach(this::rejoinIfAsked);
      }
      if (run.now() - checkBegan
          > LIMIT_NANOS + (missing.equals(PlacementWorkload.UNSETTLED) ? MOVES_NANOS : 0)) {
        run.fail(
            missing.isEmpty() ? Invariant.MEMBERS_RETURN : Invariant.SERVICE_RETURNS,
            (missing.isEmpty() ? wrong : missing)
                + Membership.describe(run)
                + PlacementWorkload.describe(run));
      }
    }
    run.deployment.present().forEach(node -> node.store.markAccepted());
    run.deployment.present().forEach(node -> node.hasSecondPartitions = false);
    checkBegan = -1;
    isDisturbed = false;
    run.story.tell("all is served; " + run.deployment.leader(Group.LEDGER) + " leads the ledger");
  }

  /** Advances time until all workloads make progress on one node. Other nodes may be down. */
  void awaitAt(Node node) {
    checkBegan = run.now();
    run.require(
        run.await(LIMIT_NANOS / 1_000_000, () -> node.process().missing(checkBegan).isEmpty()),
        Invariant.SERVICE_RETURNS,
        () -> node.process().missing(checkBegan).toString());
    checkBegan = -1;
  }

  private List<String> missing() {
    List<String> missing = new ArrayList<>();
    run.deployment.present().forEach(node -> missing.addAll(node.process().missing(checkBegan)));
    run.workloads.forEach(workload -> missing.addAll(workload.missing(checkBegan)));
    return missing;
  }

  /**
   * If a member has rejected the database of its state machine, restarts it with an empty one, as
   * the manual instructs.
   */
  private void supervise(Node node) {
    AppProcess process = node.process();
    if (node.kind == Node.Kind.CLIENT || !node.store.mayBeRefused()) {
      return;
    }
    for (Group group : run.mix.groupsAndPartitions()) {
      if (!process.hosts(group)) {
        continue;
      }
      RaftStatus status = process.status(group);
      run.require(
          !status.reason().contains("other results than"),
          Invariant.TRUE_ANSWERS,
          () -> node + " raises a false alarm: " + status.reason());
      if (node.runs(group)
          && (status.role() == RaftStatus.Role.FAILED || status.stopped() != null)) {
        run.story.tell("the operator restarts " + node + ": " + status.reason());
        node.store = new StoredLedger.Store();
        run.deployment.restart(node);
        return;
      }
    }
  }

  /**
   * Wipes a node and lets it rejoin, if its health report asks for that. This happens when the node
   * has formed a second copy of a partition by accident: it cannot discard that copy by itself
   * unless it is a member of the real partition.
   */
  private void rejoinIfAsked(Node node) {
    AppProcess process = node.process();
    RaftHealth health = process.ask(() -> PekkoRaft.get(process.system).health());
    if (!health.ready() && health.reason().contains("let it join with an empty one")) {
      node.hasSecondPartitions = false;
      run.story.tell("the operator empties " + node + ": " + health.reason());
      run.deployment.rejoin(
          node, run.any(run.deployment.full().stream().filter(other -> other != node).toList()));
      checkBegan = run.now();
    }
  }

  /** Returns the start time of the check in progress, or a negative value if there is none. */
  long checkBegan() {
    return checkBegan;
  }

  void disturb() {
    isDisturbed = true;
  }

  /** Returns whether a fault or a process stop has occurred since the last successful check. */
  boolean isDisturbed() {
    return isDisturbed;
  }
}
