package io.pekkoraft.product;

import io.pekkoraft.api.MembershipOutcome;
import io.pekkoraft.log.Configuration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Removes, stops and deletes one member of the {@link Ledger} group, and lets its node rejoin as a
 * new member. A random member is restarted during the removal.
 */
final class MemberDeletionOperation implements Operation {

  @Override
  public String name() {
    return "member deletion";
  }

  @Override
  public void perform(Run run) {
    run.service.disturb();
    Node node = run.any(RemovalOperation.removable(run));
    Node asked = run.deployment.anyFullBut(node);
    long deleted = incarnation(node);
    run.story.tell(node + " is removed from the ledger at " + asked);
    restartDuringRemoval(run, node, asked);
    RemovalOperation.removeForSure(run, Group.LEDGER, node, asked);
    GroupControl.stopLedger(run, List.of(node));
    GroupControl.delete(run, node, Group.LEDGER.id);
    node.store = new StoredLedger.Store();
    run.elapse(run.random.nextInt(1_000));

    if (node.joins && node.listed.contains(asked)) {
      GroupControl.startLedger(run, node);
    } else {
      node.joins = true;
      node.listed = run.deployment.members();
      run.story.tell(node + " restarts, to join");
      run.deployment.restart(node);
    }
    run.require(
        incarnation(node) != deleted,
        Invariant.DELETED_STAYS_DELETED,
        () -> node + " runs as the member that was deleted");
  }

  private static long incarnation(Node node) {
    return node.process().member(Group.LEDGER).identity().incarnation();
  }

  /**
   * Starts the removal, and restarts a random member meanwhile. All disks are slowed down, so that
   * the joint configuration lasts longer.
   */
  private static void restartDuringRemoval(Run run, Node node, Node asked) {
    List<Runnable> ends =
        run.deployment.members().stream().map(each -> DiskFaults.slow(run, each)).toList();
    AppProcess process = asked.process();
    Configuration present = process.status(Group.LEDGER).configuration().settled();
    CompletableFuture<MembershipOutcome> removal =
        process.begin(() ->
            process
                .member(Group.LEDGER)
                .changeMembers(present, present.without(node.id), GroupControl.TIMEOUT));
    Node restarted = run.any(run.deployment.members());
    while (!removal.isDone() && !isJoint(restarted)) {
      run.elapse(10);
    }
    if (isJoint(restarted)) {
      run.story.reached(Situation.STOPPED_IN_JOINT_CONFIGURATION);
    }
    GroupControl.stopLedger(run, List.of(restarted));
    GroupControl.startLedger(run, restarted);
    ends.forEach(Runnable::run);
    run.elapse(1_000);
  }

  private static boolean isJoint(Node node) {
    return node.process().status(Group.LEDGER).configuration().isJoint();
  }
}
