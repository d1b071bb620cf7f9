package io.pekkoraft.product;

import java.time.Duration;
import java.util.List;

/**
 * Keeps one member of the {@link Ledger} group down while the others take snapshots, restart and
 * suffer faults. The ledger's state is large, so the others keep their log for that member. When
 * the member returns, it has to catch up from that log, without a snapshot.
 */
final class AbsenceOperation implements Operation {

  @Override
  public String name() {
    return "absent member";
  }

  @Override
  public double weight() {
    return 6;
  }

  @Override
  public boolean fits(Mix mix) {
    return mix.has(Mix.Feature.LARGE_LEDGER);
  }

  @Override
  public void perform(Run run) {
    Node node = run.any(run.deployment.select(Node::hasState));
    int fullDisks = fullDisks(run);
    run.story.tell(node + " is switched off");
    run.deployment.kill(node);
    node.isAway = true;
    run.service.await();
    takeSnapshots(run);
    // Without a restart, the others would still have the missed entries in memory.
    run.story.tell("the other members restart");
    others(run).forEach(run.deployment::restart);
    RandomFaults.inject(run);
    run.service.await();
    takeSnapshots(run);
    run.story.tell(node + " is switched on");
    node.isAway = false;
    run.deployment.start(node);
    Ledger ledger = node.process().ledger;
    run.service.await();
    // The log is not kept on a full disk, or for a member that the autopilot has replaced.
    if (fullDisks(run) == fullDisks && !run.mix.hasAutopilot()) {
      run.require(
          !ledger.wasRestored,
          Invariant.LOG_IS_KEPT,
          () -> node + " has fetched a snapshot instead of the entries that it missed");
      run.story.reached(Situation.RETURN_WITHOUT_SNAPSHOT);
    }
  }

  private static int fullDisks(Run run) {
    return run.story.counts().getOrDefault(DiskFaults.FULL, 0);
  }

  private static List<Node> others(Run run) {
    return run.deployment.select(node -> node.hasState() && !node.isAway);
  }

  private static void takeSnapshots(Run run) {
    for (Node node : others(run)) {
      AppProcess process = node.process();
      long index = process.ask(() -> process.member(Group.LEDGER).snapshot(Duration.ofSeconds(10)));
      run.story.tell(node + " takes a snapshot at entry " + index);
    }
  }
}
