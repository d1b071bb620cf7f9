package io.pekkoraft.product;

import io.pekkoraft.journal.JournalPlacement;
import io.pekkoraft.journal.RaftJournal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** The operator retires a storage node, and reinstates the previous one. Faults meet the moves. */
final class RetirementOperation implements Operation {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  @Override
  public String name() {
    return "retirement";
  }

  @Override
  public void perform(Run run) {
    AppProcess operator = run.any(run.deployment.present()).process();
    RaftJournal journal = RaftJournal.get(operator.system);
    List<String> active = new ArrayList<>();
    for (JournalPlacement.StorageNode node :
        operator.ask(() -> journal.placement(TIMEOUT)).nodes()) {
      if (node.isRetired()) {
        operator.ask(() -> journal.reinstate(node.id(), TIMEOUT));
      } else {
        active.add(node.id());
      }
    }
    String retired = run.any(active);
    run.story.tell(operator.node + " retires " + retired);
    operator.ask(() -> journal.retire(retired, TIMEOUT));
    run.elapse(run.random.nextInt(500, 2_500));
    Storm.blow(run);
  }
}
