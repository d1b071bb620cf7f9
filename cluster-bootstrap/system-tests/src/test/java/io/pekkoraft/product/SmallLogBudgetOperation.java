package io.pekkoraft.product;

/**
 * Restarts the members one by one, each with a small random limit on the total size of its logs.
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
