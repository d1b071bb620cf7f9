package io.pekkoraft.product;

import io.pekkoraft.journal.JournalPlacement;
import io.pekkoraft.journal.RaftJournal;
import java.time.Duration;

/**
 * Retires a storage node, reinstates any previously retired one, and injects faults while replicas
 * move.
 */
final class RetirementOperation implements Operation {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  @Override
  public String name() {
    return "retirement";
  }

  @Override
  public double weight() {
    return 12;
  }

  @Override
  public boolean fits(Mix mix) {
    return mix.hasSpareStorageNode();
  }

  @Override
  public void perform(Run run) {
    retire(run, run.any(run.deployment.full()));
    run.elapse(run.random.nextInt(500, 2_500));
    RandomFaults.inject(run);
  }

  /** Makes this the only retired node. */
  static void retire(Run run, Node retired) {
    AppProcess operator = run.any(run.deployment.present()).process();
    RaftJournal journal = RaftJournal.get(operator.system);
    for (JournalPlacement.StorageNode node :
        operator.ask(() -> journal.placement(TIMEOUT)).nodes()) {
      if (node.isRetired()) {
        operator.ask(() -> journal.reinstate(node.id(), TIMEOUT));
      }
    }
    run.story.tell(operator.node + " retires " + retired);
    operator.ask(() -> journal.retire(retired.id.value(), TIMEOUT));
  }
}
