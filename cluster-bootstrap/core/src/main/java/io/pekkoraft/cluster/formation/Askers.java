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

/** What a member remembers of those that ask it to join its group, or to form another one. */
final class Askers {
  private static final Logger LOG = LoggerFactory.getLogger(Askers.class);

  /** Who has looked for the group and is no member of it, with its data directory. */
  private final Map<NodeId, Long> strangers = new HashMap<>();

  /** Processes that have asked to become voters and are none yet, with their data directories. */
  private final Map<NodeId, Long> awaited = new HashMap<>();

  /** Members that have voted or have not asked for a vote, with their data directories. */
  private final Map<NodeId, Long> settled = new HashMap<>();

  private final FormerMembers former;
  private final GroupLogs logs;

  Askers(FormerMembers former, GroupLogs logs) {
    this.logs = logs;
    this.former = former;
  }

  /** Somebody asks who forms the group. It is told that it exists; here it is said once. */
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
          ("'%s' looks for the group '%s', and is no member of it with its data directory"
                  + " (incarnation %s). It was told that the group exists.")
              .formatted(asker.node(), asker.group(), Long.toHexString(asker.incarnation())));
    }
  }

  /** Somebody asks who the members are, and perhaps to become one. */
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
   * Whether a process of this name was about to become a voter, and was not removed since. For a
   * learner that this process has not heard since its start, the log decides: it was, unless it is
   * a permanent one.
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
        .removeIf(
            process ->
                !now.isJoint()
                    && now.has(process.getKey(), process.getValue())
                    && (now.isVoter(process.getKey()) || now.onlyLearns(process.getKey())));
  }
}
