package io.pekkoraft.rules;

import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.Member;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.rules.AutopilotRule.Change;
import io.pekkoraft.rules.AutopilotRule.Decision;
import io.pekkoraft.rules.AutopilotRule.Leave;
import io.pekkoraft.rules.AutopilotRule.Seen;
import java.time.Duration;
import java.util.Comparator;
import java.util.Optional;
import java.util.function.Function;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;

/**
 * Adjusts the number of voters towards {@link AutopilotSettings#voters}, one member at a time. If
 * there are too few voters, a standby (a learner that may be promoted) becomes a voter. If there
 * are too many and {@link AutopilotSettings#demoteExtraVoters} is set, a voter becomes a standby.
 *
 * <p>The rule acts only after the number of voters has been wrong for the time {@link
 * AutopilotSettings#replaceAfter}. It waits because the number is briefly wrong whenever a member
 * is readmitted or replaced, and is right again when that change has finished.
 *
 * <p>Demotion is off by default, because a group may have been formed with five voters while {@code
 * voters} still has its default of three. Demotion would shrink such a group.
 */
@InternalApi
public final class VoterCountRule {
  private VoterCountRule() {}

  /**
   * @param self the leader, which is never demoted
   * @param seen returns the observations of a member; never called for the leader
   * @param unchangedNanos how long this leader has seen the current number of voters
   * @return null if nothing needs to be done, or no member is eligible
   */
  public static @Nullable Decision decide(
      AutopilotSettings settings,
      NodeId self,
      Configuration members,
      Function<NodeId, Seen> seen,
      long unchangedNanos) {
    Duration after = settings.replaceAfter();
    int voters = members.voterCount();
    if (after == null || members.isJoint() || voters == settings.voters()) {
      return null;
    }
    boolean tooFew = voters < settings.voters();
    if (!tooFew && !settings.demoteExtraVoters()) {
      return null;
    }
    Optional<Member> chosen =
        tooFew
            ? toPromote(settings, members, seen, after)
            : toDemote(settings, self, members, seen);
    if (chosen.isEmpty()) {
      return null;
    }
    Member member = chosen.get();
    String reason =
        "the number of voters is %d and should be %d: %s"
            .formatted(
                voters,
                settings.voters(),
                member.id() + (tooFew ? ", a standby, becomes a voter" : " becomes a standby"));
    if (unchangedNanos < after.toNanos()) {
      return new Leave(reason + " if the number is unchanged after autopilot.replace-after");
    }
    return new Change(tooFew ? members.withVoter(member) : members.withLearner(member), reason);
  }

  /**
   * Returns the standby that has been responsive and up to date for longest. A witness is not
   * promoted while any other kind of standby exists. That holds even if the other standby is not
   * ready yet, because it may be a former voter that is catching up after losing its disk. The
   * other standby stops blocking the witness once it has been silent for {@code after}.
   */
  private static Optional<Member> toPromote(
      AutopilotSettings settings,
      Configuration members,
      Function<NodeId, Seen> seen,
      Duration after) {
    boolean hasFullStandby =
        members.learners().stream()
            .filter(learner -> !learner.witness() && !learner.onlyLearns())
            .anyMatch(learner -> seen.apply(learner.id()).silentNanos() < after.toNanos());
    return AutopilotRule.standbys(settings, members, seen)
        .filter(standby -> !(standby.witness() && hasFullStandby))
        .filter(standby -> !members.withVoter(standby).hasTooManyWitnesses())
        .max(Comparator.comparingLong(standby -> seen.apply(standby.id()).steadyNanos()));
  }

  /**
   * Returns the voter to demote. Silent voters are chosen first, then witnesses, and then voters
   * that are not preferred leaders. Among equals, the voter that has been responsive and up to date
   * for the shortest time is chosen.
   */
  private static Optional<Member> toDemote(
      AutopilotSettings settings, NodeId self, Configuration members, Function<NodeId, Seen> seen) {
    return members.members().stream()
        .filter(member -> members.isVoter(member.id()) && !member.id().equals(self))
        .filter(voter -> !members.withLearner(voter).hasTooManyWitnesses())
        .min(
            Comparator.comparing((Member voter) -> seen.apply(voter.id()).answers())
                .thenComparing(voter -> !voter.witness())
                .thenComparing(voter -> settings.preferredLeaders().contains(voter.id()))
                .thenComparingLong(voter -> seen.apply(voter.id()).steadyNanos()));
  }
}
