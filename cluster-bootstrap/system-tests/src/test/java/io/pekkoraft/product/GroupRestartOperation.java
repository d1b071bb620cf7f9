package io.pekkoraft.product;

import java.util.List;

/**
 * Stops and restarts members of the {@link Ledger} group inside running processes. While one member
 * is stopped, all other members and groups must keep serving. After its restart, that member must
 * serve again.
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
