package io.pekkoraft.rules;

import io.pekkoraft.api.MembershipOutcome.Refusal;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.Member;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.state.NodeState;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;

/**
 * Decides the next step of a membership change (Raft 6; thesis 4.2, 4.3). The leader first adds new
 * members as learners. Once they have caught up, it appends the joint configuration, and then the
 * final one. Each step waits until the previous one is committed.
 *
 * <p>A new member may have the id of a member that has lost its data directory. The old member is
 * then removed first. If the old member is still running, the change is refused.
 *
 * <p>A repeated request for the same change continues at the step that was reached.
 */
@InternalApi
public final class MembershipRule {
  private MembershipRule() {}

  /** The status of a member that is to be replaced by a new member with the same id. */
  public enum ReplacedMember {
    /** The member has replied since its replacement was requested. */
    RUNS,
    /** The member has been silent for so long that it is assumed to have stopped. */
    GONE,
    NOT_KNOWN_YET
  }

  public sealed interface Verdict {}

  /** The next step is to append this configuration. */
  public record Append(Configuration next) implements Verdict {}

  /** The wanted configuration is committed. */
  public record Changed() implements Verdict {}

  /**
   * The change must wait. If the wait times out, the change is refused with this cause and
   * explanation.
   */
  public record Wait(Refusal why, String explanation) implements Verdict {}

  /** The change is refused. */
  public record Refuse(Refusal why, String explanation) implements Verdict {}

  /**
   * Returns the final configuration to append after a committed joint one, or null if none is due.
   * Any leader takes this step, even without a request.
   */
  public static @Nullable Configuration unfinished(NodeState leader) {
    Configuration present = leader.configuration();
    return present.isJoint() && isSettled(leader) ? present.settled() : null;
  }

  /**
   * A configuration may be appended only when the previous one and an entry of the leader's term
   * are committed. Otherwise two concurrent changes could have disjoint majorities (Ongaro, "bug in
   * single-server membership changes", 2015).
   */
  private static boolean isSettled(NodeState leader) {
    return leader.isConfigurationCommitted() && leader.committed().term() == leader.term();
  }

  /**
   * Returns whether it is too late to refuse the change, because the log already contains a step
   * that will take effect even if the request is abandoned. Such steps are the joint configuration,
   * the final one, and the removal of a voter that is being replaced.
   */
  public static boolean isBegun(
      Configuration present, Configuration expected, Configuration wanted) {
    Configuration room = expected.makingRoomFor(wanted);
    boolean hasMadeRoom =
        room.voterCount() < expected.voterCount()
            && (present.settled().isSameAs(room) || present.isSameAs(room.admitting(wanted)));
    return hasMadeRoom || present.settled().isSameAs(wanted);
  }

  /**
   * @param expected the configuration from which the change must start
   * @param caughtUp tests whether a member is responsive and has nearly the whole log
   * @param answers tests whether a member is responsive and stores the entries that it receives
   * @param replacedMember returns the status of a member that is to be replaced under the same id
   */
  public static Verdict decide(
      NodeState leader,
      Configuration expected,
      Configuration wanted,
      Predicate<NodeId> caughtUp,
      Predicate<NodeId> answers,
      Function<NodeId, ReplacedMember> replacedMember) {
    Configuration present = leader.configuration();
    Configuration room = expected.makingRoomFor(wanted);
    boolean makesRoom = !room.isSameAs(expected) && present.settled().isSameAs(room);
    boolean isAimedAt = present.settled().isSameAs(wanted);
    boolean isExpected =
        makesRoom
            || present.isSameAs(expected)
            || present.isSameAs(expected.admitting(wanted))
            || present.isSameAs(room.admitting(wanted));
    if (wanted.isJoint()) {
      return new Refuse(Refusal.IMPOSSIBLE, "a joint configuration cannot be requested");
    }
    if (wanted.hasTooManyWitnesses()) {
      return new Refuse(Refusal.IMPOSSIBLE, wanted.tooManyWitnesses());
    }
    if (!isAimedAt && ((present.isJoint() && !makesRoom) || !isExpected)) {
      return present.isJoint() || !leader.isConfigurationCommitted()
          ? new Refuse(Refusal.CHANGE_UNDER_WAY, "the members are changing: " + present.describe())
          : new Refuse(
              Refusal.OTHER_MEMBERS,
              "the current members differ from the expected ones: " + present.describe());
    }
    if (leader.committed().term() != leader.term()) {
      return new Wait(Refusal.NEW_LEADER, "this leader has not committed an entry in its term yet");
    }
    if (!leader.isConfigurationCommitted() || present.isJoint()) {
      return new Wait(
          Refusal.CHANGE_UNDER_WAY,
          "the change to these members is not committed yet: " + present.describe());
    }
    return isAimedAt ? new Changed() : next(present, wanted, caughtUp, answers, replacedMember);
  }

  private static Verdict next(
      Configuration present,
      Configuration wanted,
      Predicate<NodeId> caughtUp,
      Predicate<NodeId> answers,
      Function<NodeId, ReplacedMember> replacedMember) {
    List<NodeId> replaced = present.replacedBy(wanted);
    for (NodeId member : replaced) {
      switch (replacedMember.apply(member)) {
        case RUNS -> {
          return new Refuse(
              Refusal.STILL_RUNS,
              member
                  + " is already a running member with another data directory. Stop or remove that"
                  + " member first");
        }
        case NOT_KNOWN_YET -> {
          return new Wait(
              Refusal.CHANGE_UNDER_WAY,
              "it is not known yet whether the present " + member + " runs");
        }
        case GONE -> {}
      }
    }
    for (Member member : wanted.members()) {
      Member known = replaced.contains(member.id()) ? null : present.member(member.id());
      if (known != null && known.witness() != member.witness()) {
        return new Refuse(
            Refusal.IMPOSSIBLE,
            member.id()
                + (known.witness() ? " is a witness, which has no commands" : " is not a witness")
                + ": remove it, and let it join again with an empty data directory");
      }
    }
    Configuration next =
        present.jointWith(replaced.isEmpty() ? wanted : present.makingRoomFor(wanted));
    if (next.settled().canDecideWithoutCommands()) {
      return new Refuse(
          Refusal.IMPOSSIBLE,
          "without "
              + replaced
              + " witnesses alone would be a majority: replace one member after the other");
    }
    if (!next.isMajority(id -> !present.isVoter(id) || answers.test(id))) {
      return new Wait(
          Refusal.NO_LIVE_MAJORITY,
          "no majority would be left, because these members do not answer or do not store the log: "
              + present.members().stream().map(Member::id).filter(answers.negate()).toList());
    }
    Configuration admitted = present.admitting(wanted);
    if (replaced.isEmpty() && !admitted.isSameAs(present)) {
      return new Append(admitted);
    }
    List<NodeId> behind =
        wanted.members().stream()
            .map(Member::id)
            .filter(id -> wanted.isVoter(id) && !present.isVoter(id) && !caughtUp.test(id))
            .toList();
    return behind.isEmpty() || !replaced.isEmpty()
        ? new Append(next)
        : new Wait(
            Refusal.NOT_CAUGHT_UP,
            behind + " have not caught up; they remain learners, and the request can be repeated");
  }
}
