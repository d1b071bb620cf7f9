package io.pekkoraft.product;

import java.util.List;

/**
 * Deletes the {@link Ledger} group on all nodes and forms an empty one, while the other groups keep
 * running.
 */
final class GroupDeletionOperation implements Operation {

  @Override
  public String name() {
    return "group deletion";
  }

  @Override
  public void perform(Run run) {
    if (run.deployment.hasMoved()) {
      new GroupRestartOperation().perform(run);
      return;
    }
    List<Node> members = run.deployment.members();
    GroupControl.stopLedger(run, members);
    members.forEach(node -> GroupControl.delete(run, node, Group.LEDGER.id));
    run.history.beginEra(State.EMPTY);
    run.elapse(AppProcess.TIME_TO_LIVE.toMillis() + 500);

    List<Node> reconfigured = run.deployment.configureFormation();
    for (Node node : members) {
      node.era = run.history.era();
      node.store = new StoredLedger.Store();
      if (reconfigured.contains(node)) {
        run.story.tell(node + " restarts, listing " + node.listed);
        run.deployment.restart(node);
      } else {
        GroupControl.startLedger(run, node);
      }
      run.elapse(run.random.nextInt(300));
    }
    run.deployment.formIfExplicit();
    run.service.await();
  }
}
