package io.pekkoraft.product;

import java.util.List;

/**
 * Makes all disks run low on space at once, and sometimes fills them completely. This is realistic,
 * because all members store the same data.
 */
final class LowDisksOperation implements Operation {
  static final String NAME = "low disks";

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public double weight() {
    return 1.5;
  }

  @Override
  public boolean fits(Mix mix) {
    return mix.has(Mix.Feature.JOURNAL);
  }

  @Override
  public void perform(Run run) {
    List<Node> members = run.deployment.members();
    run.story.tell("all disks are low on space");
    run.service.disturb();
    members.forEach(node -> node.machine.disk().setUsable(1L << 30));
    run.elapse(1_500);
    RandomFaults.inject(run);
    if (run.chance(0.5)) {
      run.story.tell("all disks are full");
      run.story.reached(Situation.ALL_DISKS_FULL);
      members.forEach(node -> node.machine.disk().setUsable(0));
      run.elapse(run.random.nextInt(1_000, 4_000));
    }
    run.story.tell("the disks have room again");
    members.forEach(node -> node.machine.disk().heal());
    run.service.await();
  }
}
