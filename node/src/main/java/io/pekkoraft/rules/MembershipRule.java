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
 * What a leader does next on the way from some members to others (Raft 6; thesis 4.2, 4.3): first
 * it admits newcomers as learners; once they have caught up, the joint configuration follows, then
 * the one that is wanted. Each step waits until the one before is committed.
 *
 * <p>A newcomer may have the name of a member whose data directory was lost. That member is removed
 * first, like any other, unless it still runs.
 *
 * <p>A repeated request for the same change continues at the step that was reached.
 */
@InternalApi
public final class MembershipRule {
  private MembershipRule() {}

  /** Whether a member still runs that a newcomer of the same name is to replace. */
  public enum ReplacedMember {
    /** It has answered since the newcomer came. */
    RUNS,
    /** It has been silent for longer than a running member would be. */
    GONE,
    NOT_KNOWN_YET
  }

  /** The verdict. */
  public sealed interface Verdict {}

  /** The next step: an entry with this configuration. */
  public record Append(Configuration next) implements Verdict {}

  /** The members are those that are wanted, and that is committed. */
  public record Changed() implements Verdict {}

  /** Not yet; when the time is over, this is why not. */
  public record Wait(Refusal why, String explanation) implements Verdict {}

  /** Nothing more is done for this request. */
  public record Refuse(Refusal why, String explanation) implements Verdict {}

  /**
   * What any leader does, whether somebody asks or not: a committed joint configuration is left.
   *
   * @return null if there is nothing to do
   */
  public static @Nullable Configuration unfinished(NodeState leader) {
    Configuration present = leader.configuration();
    return present.isJoint() && isSettled(leader) ? present.settled() : null;
  }

  /**
   * Nothing may follow an uncommitted configuration, and none at all before an entry of the
   * leader's own term is committed: else two changes could overlap whose majorities do not (Ongaro,
   * "bug in single-server membership changes", 2015).
   */
  private static boolean isSettled(NodeState leader) {
    return leader.isConfigurationCommitted() && leader.committed().term() == leader.term();
  }

  /**
   * Whether the log has a step of this change that takes effect even if nobody asks again: the last
   * one, the joint one before it, or the removal of a voter that is to be replaced. Such a change
   * cannot be refused any more.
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
   * @param expected the members from which the change is to start
   * @param caughtUp whether this member answers, and its log is as good as complete
   * @param answers whether this member answers, and stores the entries that it is sent
   * @param replacedMember asked about a member that is to be replaced by another one of its name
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
      return new Refuse(Refusal.IMPOSSIBLE, "a joint configuration is none that can be wanted");
    }
    if (wanted.hasTooManyWitnesses()) {
      return new Refuse(Refusal.IMPOSSIBLE, wanted.tooManyWitnesses());
    }
    if (!isAimedAt && ((present.isJoint() && !makesRoom) || !isExpected)) {
      return present.isJoint() || !leader.isConfigurationCommitted()
          ? new Refuse(Refusal.CHANGE_UNDER_WAY, "the members are changing: " + present.describe())
          : new Refuse(
              Refusal.OTHER_MEMBERS, "the members are others than expected: " + present.describe());
    }
    if (leader.committed().term() != leader.term()) {
      return new Wait(Refusal.NEW_LEADER, "this leader has committed nothing of its term yet");
    }
    if (!leader.isConfigurationCommitted() || present.isJoint()) {
      return new Wait(
          Refusal.CHANGE_UNDER_WAY, "these members are not agreed on yet: " + present.describe());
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
                  + " is a member that runs, with another data directory: it stays. Stop it, or"
                  + " remove it first");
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
                + (known.witness() ? " is a witness, which has no commands" : " is no witness")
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
          "no majority would be left: of the members, these do not answer or do not store the log: "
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
            behind
                + " have not caught up; they go on as learners, and the request can be repeated");
  }
}
