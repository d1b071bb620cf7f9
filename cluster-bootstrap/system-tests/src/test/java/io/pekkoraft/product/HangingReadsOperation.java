package io.pekkoraft.product;

import io.pekkoraft.api.RaftHealth;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.journal.entities.StoreReaders;
import io.pekkoraft.journal.group.JournalGroup;
import io.pekkoraft.journal.protocol.SnapshotCriteria;
import java.util.List;

/**
 * Makes all reads from the journal's stores hang, so that no entity can recover although all
 * members look healthy. A node's health check must report the problem.
 */
final class HangingReadsOperation implements Operation {
  private static final String ID = "Visitor|1";

  @Override
  public String name() {
    return "hanging reads";
  }

  @Override
  public void perform(Run run) {
    List<Node> nodes = run.deployment.users();
    AppProcess process = run.any(nodes).process();
    // A process's first health check reads from the stores, so it must run before the reads hang.
    boolean wasGood = isGood(process);
    run.service.disturb();
    run.story.tell("the reads of the journal's stores hang");
    nodes.forEach(node -> node.machine.run(() -> StoreReaders.suspend(node.process().system)));
    if (wasGood && keepsFailing(run, process)) {
      run.require(
          !isGood(process),
          Invariant.HEALTH_TELLS,
          () -> "recoveries keep failing at " + process.node + ", whose health is good");
    }
    nodes.forEach(node -> node.machine.run(() -> StoreReaders.resume(node.process().system)));
    run.story.tell("the reads go on");
    run.service.await();
  }

  private static boolean isGood(AppProcess process) {
    return process.ask(() -> PekkoRaft.get(process.system).health()).equals(RaftHealth.GOOD);
  }

  /**
   * Returns whether two recoveries in a row fail. The pause between them, and the second recovery's
   * timeout, give the node time to confirm the first failure.
   */
  private static boolean keepsFailing(Run run, AppProcess process) {
    boolean hasFailed = failsToRecover(process);
    run.elapse(2_000);
    return hasFailed && failsToRecover(process);
  }

  private static boolean failsToRecover(AppProcess process) {
    return process.ask(() ->
        JournalGroup.of(process.system)
            .clients()
            .of(ID)
            .loadSnapshot(ID, SnapshotCriteria.ALL)
            .handle((found, failure) -> failure != null));
  }
}
