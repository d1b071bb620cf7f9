package io.pekkoraft.product;

/** A member starts again on an empty or a damaged disk, and has to come back by itself. */
final class LostDiskOperation implements Operation {

  @Override
  public String name() {
    return "lost disk";
  }

  @Override
  public double weight() {
    return 2;
  }

  @Override
  public void perform(Run run) {
    Node node = run.any(run.deployment.members());
    if (run.chance(0.7)) {
      run.story.tell(node + " starts on an empty disk, listing " + node.listed);
      run.deployment.wipe(node, run.chance(0.5));
    } else {
      run.story.tell(node + " starts on a damaged disk, listing " + node.listed);
      run.deployment.kill(node);
      node.machine.disk().settle();
      node.machine.disk().damage();
    }
    run.elapse(run.random.nextInt(1_500));
    run.deployment.start(node);
    if (node.listed.size() == 1) {
      run.service.await(); // cut off, it could not tell this from the first start of a group
    }
  }
}
