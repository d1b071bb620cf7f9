package io.pekkoraft.product;

/** A member moves to another address, all processes restart with it, and it may come to lead. */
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
