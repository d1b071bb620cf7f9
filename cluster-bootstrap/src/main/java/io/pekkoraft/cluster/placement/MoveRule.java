package io.pekkoraft.cluster.placement;

import io.pekkoraft.api.MemberProgress;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.cluster.placement.PlacementTable.Progress;
import io.pekkoraft.cluster.placement.PlacementTable.Replicas;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.Member;
import io.pekkoraft.log.NodeId;
import java.util.List;
import java.util.Optional;

/**
 * What the leader of a partition does for placement, as pure functions of its status and the table.
 * It remembers nothing, so any later leader continues a move.
 */
final class MoveRule {
  private MoveRule() {}

  /** Returns the table with the partition's present replicas, and the progress of its move. */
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

  /** A member that returns with an empty disk counts, although it does not vote yet. */
  private static List<NodeId> holders(Configuration members) {
    return members.members().stream()
        .filter(member -> !member.onlyLearns())
        .map(Member::id)
        .toList();
  }

  /** Returns the members that the leader should change to, which may be the present ones. */
  static Configuration next(PlacementTable table, RaftStatus leader) {
    Configuration present = leader.configuration();
    Move move = table.moveOf(leader.group().group());
    if (present.isJoint() || !holders(present).equals(table.holders(move.partition()))) {
      return present; // the move was planned for other members
    }
    NodeId from = move.from();
    NodeId dropped = move.to() == null ? from : null;
    for (Member learner : present.learners()) {
      if (learner.onlyLearns() && !learner.id().equals(move.to())) {
        return present.without(learner.id()); // its move was given up
      }
      boolean answers = progressOf(leader, learner.id()).isPresent();
      if (answers && learner.onlyLearns()) {
        // The change waits until the target has caught up, and then exchanges both in one step.
        return from == null ? present.withVoter(learner) : present.withVoter(learner).without(from);
      }
      if (answers && !present.hasVoters(table.wantedReplicas())) {
        return present.withVoter(learner); // its return was interrupted
      }
      if (answers && dropped != null && !isSurplus(dropped, leader, table.wantedReplicas())) {
        return present.withVoter(learner).without(dropped); // the surplus copy is a standby's
      }
    }
    return from != null && move.to() == null && isSurplus(from, leader, table.wantedReplicas())
        ? present.without(from)
        : present;
  }

  /** The planner knows which processes are up, but only the leader knows which replicas work. */
  private static boolean isSurplus(NodeId id, RaftStatus leader, int wanted) {
    List<NodeId> working =
        leader.progress().stream()
            .filter(MemberProgress::answers)
            .map(MemberProgress::member)
            .filter(leader.configuration()::isVoter)
            .toList();
    return !working.contains(id) || working.size() > wanted;
  }

  /** Empty unless the member answers. */
  private static Optional<MemberProgress> progressOf(RaftStatus leader, NodeId id) {
    return leader.progress().stream()
        .filter(it -> it.member().equals(id) && it.answers())
        .findFirst();
  }
}
