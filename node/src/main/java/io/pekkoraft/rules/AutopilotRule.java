package io.pekkoraft.rules;

import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.Member;
import io.pekkoraft.log.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;

/**
 * Decides which automatic change a leader makes next. Replacing or removing a lost member takes
 * priority over transferring the leadership to a preferred member.
 *
 * <p>A replaced voter is demoted to a learner rather than removed. If it returns, it can replace
 * the next lost voter without the help of an operator.
 *
 * <p>A preferred member gets the leadership only by a transfer. If elections favoured that member,
 * they would take longer whenever it is down.
 */
@InternalApi
public final class AutopilotRule {
  /**
   * Caps the backoff before a transfer to a preferred member. The backoff doubles each time that
   * member fails to keep the leadership.
   */
  private static final int MAX_DOUBLINGS = 6;

  private AutopilotRule() {}

  /**
   * The leader's observations of another member. The times exclude any period in which the leader's
   * process was paused.
   *
   * @param silentNanos how long the member has been silent, or 0 if it is responsive
   * @param steadyNanos how long it has been responsive and up to date without interruption, or 0
   * @param handedOver how often this leader has already transferred the leadership to it
   * @param gaveAway whether it transferred the leadership to this leader, and has not restarted
   *     since
   */
  public record Seen(long silentNanos, long steadyNanos, int handedOver, boolean gaveAway) {
    boolean answers() {
      return silentNanos == 0;
    }
  }

  /** The autopilot's next action, or the reason why it cannot act. */
  public sealed interface Decision {
    /** Returns an explanation for operators. The text changes only when the situation changes. */
    String reason();
  }

  /** Changes the group to this configuration. */
  public record Change(Configuration wanted, String reason) implements Decision {}

  /** Transfers the leadership to this member. */
  public record HandOver(NodeId to, String reason) implements Decision {}

  /** Leaves the group as it is, because a needed change is not possible now. */
  public record Leave(String reason) implements Decision {}

  /**
   * @param self the leader
   * @param seen returns the observations of a member; never called for the leader
   * @return null if nothing needs to be done
   */
  public static @Nullable Decision decide(
      AutopilotSettings settings, NodeId self, Configuration members, Function<NodeId, Seen> seen) {
    if (members.isJoint()) {
      return null;
    }
    Decision firstObstacle = null;
    for (NodeId other : members.others(self)) {
      Decision decision = gone(settings, self, members, other, seen);
      if (decision instanceof Change) {
        return decision;
      }
      firstObstacle = firstObstacle == null ? decision : firstObstacle;
    }
    Decision preferred = preferred(settings, self, members, seen);
    return preferred instanceof HandOver || firstObstacle == null ? preferred : firstObstacle;
  }

  /**
   * Returns whether a joining node becomes a standby (a learner that may be promoted later),
   * because the group has enough voters.
   */
  public static boolean standsBy(
      AutopilotSettings settings, Configuration members, NodeId newcomer) {
    return settings.replaceAfter() != null
        && !members.isVoter(newcomer)
        && members.hasVoters(settings.voters());
  }

  /**
   * Returns whether a voter that has lost its data is readmitted directly as a voter. If not, it
   * rejoins like a new member, and becomes a standby if there are enough voters. It stays a voter
   * if automatic replacement is off. It also stays a voter if the group has more voters than {@code
   * settings.voters()}. Otherwise it would become a standby, and the group would have one voter
   * fewer for good.
   */
  public static boolean keepsVote(AutopilotSettings settings, Configuration members, NodeId lost) {
    return members.isVoter(lost)
        && (settings.replaceAfter() == null || members.voterCount() > settings.voters());
  }

  /**
   * Returns the maximum backoff before another transfer to a preferred member. The backoff is reset
   * once that member has kept the leadership for this long.
   */
  public static Duration longestWait(AutopilotSettings settings) {
    return waitOf(settings.preferAfter(), MAX_DOUBLINGS);
  }

  private static Duration waitOf(Duration preferAfter, int handedOver) {
    return preferAfter.multipliedBy(1L << Math.min(handedOver, MAX_DOUBLINGS));
  }

  // --- lost members

  private static @Nullable Decision gone(
      AutopilotSettings settings,
      NodeId self,
      Configuration members,
      NodeId id,
      Function<NodeId, Seen> seen) {
    long silentNanos = seen.apply(id).silentNanos();
    boolean votes = members.isVoter(id);
    boolean replace = votes && isOver(settings.replaceAfter(), silentNanos);
    boolean remove = isOver(settings.removeAfter(), silentNanos);
    Member member = members.member(id);
    if (member == null || !(replace || remove)) {
      return null;
    }
    Member standby = replace ? standby(settings, members, member, seen) : null;
    Change change;
    if (standby != null) {
      change =
          new Change(
              members.withVoter(standby).withLearner(member),
              silent(id, settings.replaceAfter())
                  + ": "
                  + standby.id()
                  + ", a standby, votes in its place; the replaced member becomes a learner");
    } else if (remove && (!votes || members.without(id).hasVoters(settings.voters()))) {
      change =
          new Change(members.without(id), silent(id, settings.removeAfter()) + ": it is removed");
    } else {
      return new Leave(
          silent(id, replace ? settings.replaceAfter() : settings.removeAfter())
              + ", but remains a member: "
              + (replace ? noStandby(members, member) : "")
              + (replace && remove ? ", and " : "")
              + (remove ? settings.voters() + " voters are wanted" : ""));
    }
    if (change.wanted().hasTooManyWitnesses()) {
      String witnesses = change.wanted().tooManyWitnesses();
      return new Leave(silent(id, settings.removeAfter()) + ", but remains a member: " + witnesses);
    }
    boolean live =
        members
            .jointWith(change.wanted())
            .isMajority(voter -> voter.equals(self) || seen.apply(voter).answers());
    return live
        ? change
        : new Leave(change.reason() + ", but only when more of the other voters answer");
  }

  private static String noStandby(Configuration members, Member gone) {
    return !gone.witness() && members.learners().stream().anyMatch(Member::witness)
        ? "there is no standby, other than a witness, that answers and has caught up"
        : "there is no standby that answers and has caught up";
  }

  private static String silent(NodeId id, @Nullable Duration after) {
    return id + " has not answered for " + text(after);
  }

  private static boolean isOver(@Nullable Duration after, long nanos) {
    return after != null && nanos >= after.toNanos();
  }

  /**
   * Returns the standby that has been responsive and up to date for the longest time. A witness can
   * replace only another witness.
   */
  private static @Nullable Member standby(
      AutopilotSettings settings, Configuration members, Member gone, Function<NodeId, Seen> seen) {
    return standbys(settings, members, seen)
        .filter(learner -> !learner.witness() || gone.witness())
        .max(Comparator.comparingLong(learner -> seen.apply(learner.id()).steadyNanos()))
        .orElse(null);
  }

  /** Returns the learners that may be promoted now. */
  static Stream<Member> standbys(
      AutopilotSettings settings, Configuration members, Function<NodeId, Seen> seen) {
    long leastNanos = Math.max(1, settings.promoteAfter().toNanos());
    return members.learners().stream()
        .filter(learner -> !learner.onlyLearns())
        .filter(learner -> seen.apply(learner.id()).steadyNanos() >= leastNanos);
  }

  // --- preferred leaders

  private static @Nullable Decision preferred(
      AutopilotSettings settings, NodeId self, Configuration members, Function<NodeId, Seen> seen) {
    List<String> obstacles = new ArrayList<>();
    for (NodeId preferred : settings.preferredLeaders()) {
      if (preferred.equals(self)) {
        break;
      }
      String why =
          members.isWitness(preferred)
              ? "is a witness"
              : members.isVoter(preferred)
                  ? whyNot(settings.preferAfter(), seen.apply(preferred))
                  : "does not vote";
      if (why == null) {
        return new HandOver(preferred, preferred + " is preferred and stable, so it will lead");
      }
      obstacles.add(preferred + " is preferred, but " + why);
    }
    return obstacles.isEmpty() ? null : new Leave(String.join("; ", obstacles));
  }

  /** Explains why the member cannot get the leadership yet, or returns null if it can. */
  private static @Nullable String whyNot(Duration after, Seen seen) {
    if (!seen.answers()) {
      return "does not answer";
    }
    if (seen.gaveAway()) {
      return "has given the leadership away: it will lead again after it restarts";
    }
    Duration least = waitOf(after, seen.handedOver());
    return seen.steadyNanos() >= Math.max(1, least.toNanos())
        ? null
        : "must first stay reachable and caught up for " + text(least) + " without interruption";
  }

  private static String text(@Nullable Duration time) {
    long millis = time == null ? 0 : time.toMillis();
    return millis % 1000 == 0 ? millis / 1000 + " s" : millis + " ms";
  }
}
