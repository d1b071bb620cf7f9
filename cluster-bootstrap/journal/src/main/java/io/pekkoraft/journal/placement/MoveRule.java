package io.pekkoraft.journal.placement;

import io.pekkoraft.api.MemberProgress;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.journal.placement.PlacementTable.Progress;
import io.pekkoraft.journal.placement.PlacementTable.Replicas;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.Member;
import io.pekkoraft.log.NodeId;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The placement decisions of a partition's leader, as pure functions of the leader's status and the
 * {@link PlacementTable}. A {@link Move} is one change of the partition's replicas. The decisions
 * depend on no other state, so a new leader can continue a move.
 */
final class MoveRule {
  private MoveRule() {}

  /**
   * Returns the table, updated with the partition's current replicas and with the progress of its
   * move.
   */
  static PlacementTable report(PlacementTable table, RaftStatus leader) {
    String partition = leader.group().group();
    if (leader.configuration().isJoint()) {
      return table;
    }
    PlacementTable next =
        table.withReplicas(
            partition, new Replicas(leader.group().incarnation(), holders(leader.configuration())));
    NodeId target = table.moveOf(partition).to();
    return target == null
        ? next
        : next.withProgress(
            progressOf(leader, target)
                .map(it -> new Progress(it.lacks(), it.snapshotBytes()))
                .orElse(null));
  }

  /**
   * Returns the nodes with a replica, including any that rejoined with an empty disk and cannot
   * vote yet. The target of a move is left out: it is marked {@code onlyLearns} until it is
   * promoted.
   */
  private static List<NodeId> holders(Configuration members) {
    return members.members().stream()
        .filter(member -> !member.onlyLearns())
        .map(Member::id)
        .toList();
  }

  /**
   * Returns the configuration that the leader should change to, which may be the current one.
   *
   * @param ready the members that a {@link ReplicaCheck} has found ready; the set is used only
   *     during a move of this partition
   */
  static Configuration next(PlacementTable table, RaftStatus leader, Set<NodeId> ready) {
    Configuration present = leader.configuration();
    Move move = table.moveOf(leader.group().group());
    if (present.isJoint() || !holders(present).equals(table.holders(move.partition()))) {
      return present; // the table is out of date, or a change is under way
    }
    int wanted = table.wantedReplicas();
    NodeId from = move.from();
    NodeId dropped = move.to() == null ? from : null;
    for (Member learner : present.learners()) {
      if (learner.onlyLearns() && !learner.id().equals(move.to())) {
        return present.without(learner.id()); // it was the target of an abandoned move
      }
      boolean isReady = ready.contains(learner.id());
      if (isReady && learner.onlyLearns()) {
        return from == null ? present.withVoter(learner) : present.withVoter(learner).without(from);
      }
      boolean answers = progressOf(leader, learner.id()).isPresent();
      if (answers && !learner.onlyLearns() && !present.hasVoters(wanted)) {
        return present.withVoter(learner); // it has rejoined, but was never promoted
      }
      if (isReady && dropped != null && !isSurplus(dropped, leader, ready, wanted)) {
        return present.withVoter(learner).without(dropped); // a standby replaces the voter
      }
    }
    return dropped != null && isSurplus(dropped, leader, ready, wanted)
        ? present.without(dropped)
        : present;
  }

  /**
   * Returns whether a replica can be dropped safely. The partition's leader checks this, because
   * the {@link Planner} knows only which nodes are up, not which replicas work.
   */
  private static boolean isSurplus(NodeId id, RaftStatus leader, Set<NodeId> ready, int wanted) {
    Configuration members = leader.configuration();
    boolean votes = members.isVoter(id) && progressOf(leader, id).isPresent();
    long others = ready.stream().filter(one -> !one.equals(id) && members.isVoter(one)).count();
    return !votes || others >= wanted;
  }

  /**
   * Returns the member's replication progress, or empty if the member does not answer the leader.
   */
  private static Optional<MemberProgress> progressOf(RaftStatus leader, NodeId id) {
    return leader.progress().stream()
        .filter(it -> it.member().equals(id) && it.answers())
        .findFirst();
  }
}
