package io.pekkoraft.product;

/** The members restart one by one with a newer version of the state machine. */
final class UpgradeOperation implements Operation {

  @Override
  public String name() {
    return "rolling upgrade";
  }

  @Override
  public void perform(Run run) {
    if (run.mix.stream("edited build").nextBoolean()) {
      EditedBuild.rollOutAndBack(run);
    }
    for (Node node : run.deployment.members()) {
      node.newestVersion++;
      run.story.tell(node + " restarts with version " + node.newestVersion);
      run.deployment.restart(node);
      run.elapse(run.random.nextInt(1_000));
    }
    if (run.chance(0.5)) {
      run.service.await();
      new DamageOperation().perform(run); // so that old commands are applied again
    }
  }
}
