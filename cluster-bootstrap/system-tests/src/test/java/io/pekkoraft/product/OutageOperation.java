package io.pekkoraft.product;

/** One member stays down. The others have to serve without it, also after faults of their own. */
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
    Storm.blow(run);
    run.service.await();
    run.story.tell(node + " is switched on");
    node.isAway = false;
    run.deployment.start(node);
  }
}
