package io.pekkoraft.cluster.formation;

import io.pekkoraft.cluster.address.Incarnation;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.Member;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.observe.GroupLogs;
import java.util.HashMap;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** Tracks the nodes that ask this member to join its group, or that try to form the group again. */
final class JoinRequests {
  private static final Logger LOG = LoggerFactory.getLogger(JoinRequests.class);

  /** The incarnations of non-members that have tried to form the group. */
  private final Map<NodeId, Long> strangers = new HashMap<>();

  /** The incarnations of nodes that have asked to become voters, and are still waiting. */
  private final Map<NodeId, Long> awaited = new HashMap<>();

  /**
   * The incarnations of members that do not wait for promotion. Each has already been a voter, or
   * has sent a request that did not ask to become one.
   */
  private final Map<NodeId, Long> settled = new HashMap<>();

  private final FormerMembers former;
  private final GroupLogs logs;

  JoinRequests(FormerMembers former, GroupLogs logs) {
    this.logs = logs;
    this.former = former;
  }

  /**
   * Logs that a non-member is trying to form the group, although the group exists. The line is
   * logged once for each data directory of that node.
   */
  void looksForGroup(Identity asker, Configuration present) {
    if (present.has(asker.node(), asker.incarnation())) {
      return;
    }
    Long before = strangers.put(asker.node(), asker.incarnation());
    if (before == null || !Incarnation.isSameDirectory(before, asker.incarnation())) {
      logs.log(
          LOG,
          Level.INFO,
          asker.group(),
          ("'%s' looks for the group '%s', but is not a member with its current data directory"
                  + " (incarnation %s). It was told that the group exists.")
              .formatted(asker.node(), asker.group(), Long.toHexString(asker.incarnation())));
    }
  }

  /** Records whether the sender of a request wants to become a voter. */
  void asks(MembersRequest request, Configuration present) {
    Identity asker = request.asker();
    if (request.joins() && !request.learns()) {
      awaited.put(asker.node(), asker.incarnation());
      membersAre(present);
    } else if (present.has(asker.node(), asker.incarnation())) {
      settled.put(asker.node(), asker.incarnation());
    }
  }

  /**
   * Whether the node is waiting to become a voter, as far as this member knows. A removed node is
   * not waiting. If a learner has sent no request since this process started, it is assumed to be
   * waiting for promotion, unless the log marks it as a permanent learner.
   */
  boolean isAwaited(NodeId name, Configuration present) {
    Long incarnation = awaited.get(name);
    if (incarnation != null && !former.wasRemoved(name, incarnation, present)) {
      return true;
    }
    Member member = present.member(name);
    Long settledAs = settled.get(name);
    return member != null
        && member.hasJoined()
        && !present.isVoter(name)
        && !member.onlyLearns()
        && (settledAs == null || !present.has(name, settledAs));
  }

  void membersAre(Configuration now) {
    if (!now.isJoint()) {
      now.members().stream()
          .filter(member -> now.isVoter(member.id()))
          .forEach(voter -> settled.put(voter.id(), voter.incarnation()));
    }
    awaited
        .entrySet()
        .removeIf(process ->
            !now.isJoint()
                && now.has(process.getKey(), process.getValue())
                && (now.isVoter(process.getKey()) || now.onlyLearns(process.getKey())));
  }
}
