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
 * What a leader does with the members by itself, one thing at a time: first a member that is gone
 * is replaced or removed, then a preferred member leads.
 *
 * <p>A replaced voter becomes a learner: if it comes back, it is the next standby.
 */
@InternalApi
public final class AutopilotRule {
  /** Each time that a member did not keep the leadership doubles the time, up to so often. */
  private static final int MOST_DOUBLINGS = 6;

  private AutopilotRule() {}

  /**
   * What the leader knows of another member, of the time in which it led and could hear.
   *
   * @param silentNanos for how long it has not answered; 0 if it does
   * @param steadyNanos for how long it has answered without a break, with the log; 0 if it does not
   * @param handedOver how often the leadership was handed to it, because it is preferred, by the
   *     one that leads again now
   * @param gaveAway whether it has handed the leadership to the present leader, and has not
   *     restarted since
   */
  public record Seen(long silentNanos, long steadyNanos, int handedOver, boolean gaveAway) {
    boolean answers() {
      return silentNanos == 0;
    }
  }

  /** The verdict. */
  public sealed interface Decision {
    /** For people. The same as long as nothing changes. */
    String reason();
  }

  /** The group is to have these members. */
  public record Change(Configuration wanted, String reason) implements Decision {}

  /** This member is to lead. */
  public record HandOver(NodeId to, String reason) implements Decision {}

  /** Something should be done, but cannot be done now, for this reason. */
  public record Leave(String reason) implements Decision {}

  /**
   * @param self the leader
   * @param seen asked of others alone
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

  /** Whether a process that joins is to be a standby, as enough others vote. */
  public static boolean standsBy(
      AutopilotSettings settings, Configuration members, NodeId newcomer) {
    return settings.replaceAfter() != null
        && !members.isVoter(newcomer)
        && members.hasVoters(settings.voters());
  }

  /**
   * Whether a voter that has lost its data votes again, whatever happens until it has caught up.
   * Otherwise it returns like any newcomer, and stands by if a standby has taken its place. In a
   * group with more voters than are wanted, that would take a vote away which nobody has replaced.
   */
  public static boolean keepsVote(AutopilotSettings settings, Configuration members, NodeId lost) {
    return members.isVoter(lost)
        && (settings.replaceAfter() == null || members.voterCount() > settings.voters());
  }

  /** A member that has kept the leadership for so long may have it as if for the first time. */
  public static Duration longestWait(AutopilotSettings settings) {
    return waitOf(settings.preferAfter(), MOST_DOUBLINGS);
  }

  private static Duration waitOf(Duration preferAfter, int handedOver) {
    return preferAfter.multipliedBy(1L << Math.min(handedOver, MOST_DOUBLINGS));
  }

  // --- who is gone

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
                  + ", a standby, votes in its place; it learns if it comes back");
    } else if (remove && (!votes || members.without(id).hasVoters(settings.voters()))) {
      change =
          new Change(members.without(id), silent(id, settings.removeAfter()) + ": it is removed");
    } else {
      return new Leave(
          silent(id, replace ? settings.replaceAfter() : settings.removeAfter())
              + ", and stays: "
              + (replace ? noStandby(members, member) : "")
              + (replace && remove ? ", and " : "")
              + (remove ? settings.voters() + " voters are wanted" : ""));
    }
    if (change.wanted().hasTooManyWitnesses()) {
      String witnesses = change.wanted().tooManyWitnesses();
      return new Leave(silent(id, settings.removeAfter()) + ", and stays: " + witnesses);
    }
    boolean live =
        members
            .jointWith(change.wanted())
            .isMajority(voter -> voter.equals(self) || seen.apply(voter).answers());
    return live ? change : new Leave(change.reason() + ", once more of the others answer");
  }

  private static String noStandby(Configuration members, Member gone) {
    return !gone.witness() && members.learners().stream().anyMatch(Member::witness)
        ? "there is no standby that answers, has the log and is not a witness"
        : "there is no standby that answers and has the log";
  }

  private static String silent(NodeId id, @Nullable Duration after) {
    return id + " has not answered for " + text(after);
  }

  private static boolean isOver(@Nullable Duration after, long nanos) {
    return after != null && nanos >= after.toNanos();
  }

  /** The learner that has been steady for longest; a witness only in the place of another one. */
  private static @Nullable Member standby(
      AutopilotSettings settings, Configuration members, Member gone, Function<NodeId, Seen> seen) {
    return standbys(settings, members, seen)
        .filter(learner -> !learner.witness() || gone.witness())
        .max(Comparator.comparingLong(learner -> seen.apply(learner.id()).steadyNanos()))
        .orElse(null);
  }

  /** The learners that may be made voters now. */
  static Stream<Member> standbys(
      AutopilotSettings settings, Configuration members, Function<NodeId, Seen> seen) {
    long leastNanos = Math.max(1, settings.promoteAfter().toNanos());
    return members.learners().stream()
        .filter(learner -> !learner.onlyLearns())
        .filter(learner -> seen.apply(learner.id()).steadyNanos() >= leastNanos);
  }

  // --- who is preferred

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
        return new HandOver(preferred, preferred + " is preferred, and steady: it is to lead");
      }
      obstacles.add(preferred + " is preferred, and " + why);
    }
    return obstacles.isEmpty() ? null : new Leave(String.join("; ", obstacles));
  }

  /** Why this member does not get the leadership; null if it does. */
  private static @Nullable String whyNot(Duration after, Seen seen) {
    if (!seen.answers()) {
      return "does not answer";
    }
    if (seen.gaveAway()) {
      return "has given the leadership away: it gets it back after a restart";
    }
    Duration least = waitOf(after, seen.handedOver());
    return seen.steadyNanos() >= Math.max(1, least.toNanos())
        ? null
        : "has yet to answer for " + text(least) + " without a break, with the log";
  }

  private static String text(@Nullable Duration time) {
    long millis = time == null ? 0 : time.toMillis();
    return millis % 1000 == 0 ? millis / 1000 + " s" : millis + " ms";
  }
}
