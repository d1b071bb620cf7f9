package io.pekkoraft.product;

/**
 * Moves a member to a new address, restarts all nodes, and tries to make that member the leader.
 */
final class MoveOperation implements Operation {

  @Override
  public String name() {
    return "move";
  }

  @Override
  public void perform(Run run) {
    Node node = run.any(run.deployment.members());
    run.deployment.move(node);
    run.deployment.nodes.forEach(run.deployment::restart);
    run.service.await();
    ProcessFaults.handOver(run, node);
    if (run.chance(0.5)) {
      run.elapse(300);
      new LostDiskOperation().perform(run);
    }
  }
}
