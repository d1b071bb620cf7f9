package io.pekkoraft.product;

import io.pekkoraft.api.MembershipOutcome;
import io.pekkoraft.cluster.MembershipReport;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.log.Configuration;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Removes a member. The first attempts usually have short timeouts, and are made while the disks
 * are slow or one disk hangs. The member must stay removed until it rejoins with an empty data
 * directory.
 */
final class RemovalOperation implements Operation {
  private static final int ATTEMPTS = 40;

  private final boolean isAtOnce;

  private RemovalOperation(boolean isAtOnce) {
    this.isAtOnce = isAtOnce;
  }

  /** Uses {@code changeMembers}. */
  static Operation fromEachGroup() {
    return new RemovalOperation(false);
  }

  /** Uses {@code PekkoRaft.removeMember}. */
  static Operation fromAllGroups() {
    return new RemovalOperation(true);
  }

  @Override
  public String name() {
    return isAtOnce ? "removal from all groups" : "removal";
  }

  /** A storage node must be retired before its removal, and retiring it requires a spare node. */
  @Override
  public boolean fits(Mix mix) {
    return !mix.hasPlacement() || mix.hasSpareStorageNode();
  }

  @Override
  public void perform(Run run) {
    Node node = run.any(removable(run));
    if (run.mix.hasPlacement()) {
      RetirementOperation.retire(run, node);
      run.service.await();
    }
    run.service.disturb();
    Node asked = run.deployment.anyFullBut(node);
    run.story.tell(node + " is removed at " + asked);
    if (run.chance(0.25)) {
      removeBesideHungDisk(run, node, asked);
    } else if (run.chance(0.7)) {
      removeOnSlowDisks(run, node, asked);
    }
    node.isAway = true;
    if (isAtOnce) {
      removeFromAllGroups(run, node, asked);
    } else {
      run.mix.groups.forEach(group -> removeForSure(run, group, node, asked));
    }
    run.story.reached(Situation.MEMBER_REMOVED);
    run.elapse(1_000);
    if (run.chance(0.5)) {
      run.story.tell(node + " restarts");
      run.deployment.restart(node);
    }
    run.elapse(2_000);
    for (Group group : run.mix.groups) {
      run.require(
          !isMember(group, node, asked),
          Invariant.REMOVED_STAYS_OUT,
          () -> node + " is a member of " + group.id + " again");
    }
    run.deployment.rejoin(node, asked);
  }

  /** A group with a witness must keep two full members. */
  static List<Node> removable(Run run) {
    boolean hasWitness = run.mix.founders == Mix.Founders.TWO_AND_A_WITNESS;
    return run.deployment.members().stream()
        .filter(node ->
            !hasWitness || node.kind != Node.Kind.FULL || run.mix.fourth == Mix.Fourth.VOTER)
        .toList();
  }

  private static boolean isMember(Group group, Node node, Node asked) {
    return asked.process().status(group).configuration().member(node.id) != null;
  }

  private static MembershipOutcome remove(Run run, Group group, Node node, Node asked, int millis) {
    AppProcess process = asked.process();
    Configuration present = process.status(group).configuration().settled();
    MembershipOutcome outcome =
        process.ask(() ->
            process
                .member(group)
                .changeMembers(present, present.without(node.id), Duration.ofMillis(millis)));
    run.story.tell(
        "removal from "
            + group.id
            + " within "
            + millis
            + " ms: "
            + (outcome instanceof MembershipOutcome.Changed ? "done" : outcome));
    if (outcome instanceof MembershipOutcome.Refused) {
      run.story.reached(Situation.CHANGE_REFUSED);
    } else if (outcome instanceof MembershipOutcome.Unknown) {
      run.story.reached(Situation.CHANGE_UNKNOWN);
    }
    return outcome;
  }

  private static void removeOnSlowDisks(Run run, Node node, Node asked) {
    List<Runnable> ends =
        run.deployment.members().stream().map(each -> DiskFaults.slow(run, each)).toList();
    List<Group> refused = new ArrayList<>();
    for (Group group : run.mix.groups) {
      int millis = run.random.nextInt(50, 900);
      if (remove(run, group, node, asked, millis) instanceof MembershipOutcome.Refused) {
        refused.add(group);
      }
    }
    ends.forEach(Runnable::run);
    run.elapse(1_000);
    for (Group group : refused) {
      run.require(
          isMember(group, node, asked),
          Invariant.TRUE_ANSWERS,
          () -> "the removal of " + node + " from " + group.id + " was refused, but took effect");
    }
  }

  /** Whether the removal is refused or not, writes have to go on while the disk hangs. */
  private static void removeBesideHungDisk(Run run, Node node, Node asked) {
    Node hung =
        run.any(run.deployment.members().stream().filter(n -> n != node && n != asked).toList());
    run.story.tell("the disk of " + hung + " hangs");
    Runnable end = DiskFaults.hang(hung);
    run.elapse(6_000);
    remove(run, Group.LEDGER, node, asked, 1_000);

    run.elapse(500);
    State after = run.history.era().confirmed;
    if (!run.await(10_000, () -> run.history.era().confirmed != after)) {
      run.fail(Invariant.SERVICE_RETURNS, "no write is confirmed" + Membership.describe(run));
    }
    end.run();
  }

  private static void removeFromAllGroups(Run run, Node node, Node asked) {
    PekkoRaft raft = PekkoRaft.get(asked.process().system);
    for (int i = 0; i < ATTEMPTS; i++) {
      Duration timeout = Duration.ofMillis(run.random.nextInt(1, 3_000));
      MembershipReport report =
          asked.process().ask(() -> raft.removeMember(node.id.value(), timeout));
      run.story.tell("removal from all groups: " + report.groups());
      if (report.isDone()) {
        return;
      }
      run.elapse(500);
    }
    run.fail(Invariant.SERVICE_RETURNS, node + " cannot be removed" + Membership.describe(run));
  }

  static void removeForSure(Run run, Group group, Node node, Node asked) {
    for (int i = 0; i < ATTEMPTS; i++) {
      if (remove(run, group, node, asked, 3_000) instanceof MembershipOutcome.Changed) {
        return;
      }
      run.elapse(500);
    }
    run.fail(Invariant.SERVICE_RETURNS, node + " cannot be removed" + Membership.describe(run));
  }
}
