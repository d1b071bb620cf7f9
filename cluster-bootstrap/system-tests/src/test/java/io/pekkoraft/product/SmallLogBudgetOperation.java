package io.pekkoraft.product;

/**
 * The members restart one by one, each with another small budget for the logs of all its groups.
 */
final class SmallLogBudgetOperation implements Operation {

  @Override
  public String name() {
    return "small log budget";
  }

  @Override
  public double weight() {
    return 1.5;
  }

  @Override
  public void perform(Run run) {
    for (Node node : run.deployment.members()) {
      node.totalLogBytes = run.random.nextInt(1, 16) + " KiB";
      run.story.tell(node + " restarts with " + node.totalLogBytes + " for its logs");
      run.deployment.restart(node);
      run.elapse(run.random.nextInt(1_500));
    }
  }
}
