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
      run.service.await(); // If a fault isolated it now, the node would form a new group.
    } else if (run.mix.hasAutopilot() && run.mix.stream(name() + run.now()).nextBoolean()) {
      interruptReturn(run, node);
    }
  }

  /**
   * Kills the returning member as soon as it is no longer a voter, and restarts it after a standby
   * has replaced it.
   */
  private static void interruptReturn(Run run, Node node) {
    AppProcess other = run.deployment.anyFullBut(node).process();
    for (int waited = 0;
        waited < 5_000 && other.status(Group.LEDGER).configuration().isVoter(node.id);
        waited += 20) {
      run.elapse(20);
    }
    run.story.tell(node + " is switched off during its return");
    run.deployment.kill(node);
    node.isAway = true;
    run.service.await();
    run.story.tell(node + " is switched on");
    node.isAway = false;
    run.deployment.start(node);
  }
}
