package io.pekkoraft.product;

import java.util.List;

/**
 * The ledger's group is stopped and started again in processes that go on running. While one member
 * is stopped, all else has to be served. Afterwards that member has to serve again too.
 */
final class GroupRestartOperation implements Operation {

  @Override
  public String name() {
    return "group restart";
  }

  @Override
  public void perform(Run run) {
    Node one = run.any(run.deployment.members());
    GroupControl.stopLedger(run, List.of(one));
    run.service.await();
    run.story.reached(Situation.SERVED_BESIDE_STOPPED_MEMBER);
    GroupControl.startLedger(run, one);

    run.elapse(run.random.nextInt(500));
    List<Node> several = run.deployment.members().stream().filter(any -> run.chance(0.7)).toList();
    List<Runnable> ends = several.stream().map(node -> DiskFaults.slow(run, node)).toList();
    run.elapse(run.random.nextInt(300));
    GroupControl.stopLedger(run, several);
    for (Node node : several) {
      GroupControl.startLedger(run, node);
      run.elapse(run.random.nextInt(300));
    }
    ends.forEach(Runnable::run);
  }
}
