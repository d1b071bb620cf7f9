package io.pekkoraft.product;

import io.pekkoraft.api.RaftStatus;
import java.util.List;

/**
 * One member or all of them restart with a build that gives old commands other replies. Each member
 * that applies such a command again must stop, and the earlier build must heal it.
 */
final class EditedBuild {
  private EditedBuild() {}

  static void rollOutAndBack(Run run) {
    List<Node> full = run.deployment.full();
    List<Node> nodes = run.chance(0.5) ? full : List.of(run.any(full));
    nodes.forEach(node -> node.editedThrough = node.process().status(Group.LEDGER).appliedIndex());
    run.elapse(200); // until those results are in the files
    run.story.tell(nodes + " restart with an edited build");
    nodes.forEach(run.deployment::restart);
    run.elapse(3_000);
    for (Node node : nodes) {
      if (node.process().ledger.hasGivenEditedReply) {
        run.elapse(100);
        RaftStatus status = node.process().status(Group.LEDGER);
        run.require(
            status.stopped() != null,
            Invariant.CONFIRMED_IS_KEPT,
            () -> node + " goes on with other results than it had: " + status);
        run.story.reached(Situation.EDITED_BUILD_STOPPED);
      }
      node.editedThrough = 0;
    }
    nodes.forEach(run.deployment::restart);
    run.service.await();
  }
}
