package io.pekkoraft.product;

import io.pekkoraft.cluster.formation.Identity;
import java.util.List;

/**
 * Makes calls to the disk and to the journal's store fail for a while, on one member or on all.
 * Service must return without a restart, and no member may mistake the errors for a loss of data.
 */
final class TransientErrorsOperation implements Operation {
  @Override
  public String name() {
    return "transient errors";
  }

  @Override
  public void perform(Run run) {
    List<Node> members = run.deployment.members();
    List<Identity> before = identities(members);
    Node first = run.any(members);
    List<Node> victims = run.chance(0.5) ? members : List.of(first);
    run.service.disturb();
    if (run.chance(0.5)) {
      run.story.tell(first + " restarts, and has to read its files and catch up");
      run.deployment.kill(first);
      run.elapse(run.random.nextInt(2_000));
      run.deployment.start(first);
    }
    double share = run.any(List.of(0.02, 0.1, 0.3, 1.0));
    run.story.tell("a share of " + share + " of the disk calls fails at " + victims);
    victims.forEach(node -> node.machine.disk().refuseCalls(() -> run.chance(share)));
    run.elapse(run.random.nextInt(500, 6_000));
    victims.forEach(node -> node.machine.disk().heal());
    run.story.tell("the errors have passed");
    run.service.await();
    run.require(
        identities(members).equals(before),
        Invariant.MEMBERS_RETURN,
        () -> "a member was replaced: " + before + " became " + identities(members));
  }

  private static List<Identity> identities(List<Node> nodes) {
    return nodes.stream().map(node -> node.process().member(Group.LEDGER).identity()).toList();
  }
}
