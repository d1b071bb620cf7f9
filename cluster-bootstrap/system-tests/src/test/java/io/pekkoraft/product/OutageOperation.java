package io.pekkoraft.product;

/** Keeps one member down. The others must serve without it, even after further faults. */
final class OutageOperation implements Operation {

  @Override
  public String name() {
    return "long outage";
  }

  @Override
  public double weight() {
    return 1.5;
  }

  @Override
  public void perform(Run run) {
    Node node = run.any(run.deployment.members());
    run.story.tell(node + " is switched off");
    run.deployment.kill(node);
    node.isAway = true;
    run.service.await();
    RandomFaults.inject(run);
    run.service.await();
    run.story.tell(node + " is switched on");
    node.isAway = false;
    run.deployment.start(node);
  }
}
