package io.pekkoraft.cluster.member;

import io.pekkoraft.api.MembershipOutcome;
import io.pekkoraft.api.MembershipOutcome.Changed;
import io.pekkoraft.api.MembershipOutcome.Refusal;
import io.pekkoraft.api.MembershipOutcome.Refused;
import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.cluster.formation.FormerMembers;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.Member;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.rules.AutopilotRule;
import io.pekkoraft.rules.AutopilotSettings;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Admits the nodes that ask to join while this member is the leader. A newcomer resends its request
 * to all members until it has joined. Several newcomers can catch up with the log at the same time.
 * If the group has enough voters, the newcomer may become a standby.
 */
final class Newcomers {

  /** Minimum timeout of an admission. A newcomer that has not caught up by then asks again. */
  private static final Duration MIN_TIMEOUT = Duration.ofSeconds(5);

  /**
   * The number of election timeouts that an admission may last. The leader needs one timeout just
   * to detect that an earlier member with the same id is gone.
   */
  private static final int ELECTION_TIMEOUTS = 4;

  private static final String REMOVED =
      "it was removed from the group; it can join again with an empty data directory";

  private final Consumer<String> log;
  private final AutopilotSettings autopilot;
  private final Duration timeout;
  private final FormerMembers former;
  private final Listener listener;
  private final Set<NodeId> asking = ConcurrentHashMap.newKeySet();
  private final Map<NodeId, String> lastAnswers = new ConcurrentHashMap<>();

  /** Sends a newcomer the reason why its request has not succeeded. */
  interface Listener {

    /**
     * @param isFinal true if the newcomer will never be admitted, because a member with the same id
     *     is running
     */
    void answered(Member newcomer, String why, boolean isFinal);
  }

  Newcomers(
      Consumer<String> log,
      AutopilotSettings autopilot,
      Duration electionTimeout,
      FormerMembers former,
      Listener listener) {
    this.log = log;
    this.former = former;
    this.autopilot = autopilot;
    Duration least = electionTimeout.multipliedBy(ELECTION_TIMEOUTS);
    this.timeout = least.compareTo(MIN_TIMEOUT) > 0 ? least : MIN_TIMEOUT;
    this.listener = listener;
  }

  /**
   * Starts an admission, unless one is pending for this node. Does not block.
   *
   * @param learns true if the newcomer remains a learner until it is explicitly promoted
   * @param returns true if the newcomer was a voter before it lost its data, and {@linkplain
   *     AutopilotRule#keepsVote must become a voter again}
   */
  void admit(RaftGroup group, Member newcomer, boolean learns, boolean returns) {
    if (group.leadership() == null || !asking.add(newcomer.id())) {
      return;
    }
    var unused =
        group
            .status()
            .thenCompose(status -> admit(group, status, newcomer, learns, returns))
            .whenComplete((outcome, failure) -> answered(newcomer, outcome, failure));
  }

  private CompletionStage<@Nullable MembershipOutcome> admit(
      RaftGroup group, RaftStatus status, Member newcomer, boolean learns, boolean returns) {
    Configuration present = status.configuration();
    if (former.wasRemoved(newcomer.id(), newcomer.incarnation(), present)) {
      return CompletableFuture.completedFuture(new Refused(Refusal.OTHER_MEMBERS, REMOVED));
    }
    Member known = present.member(newcomer.id());
    boolean onlyLearns = known == null ? learns : known.onlyLearns();
    boolean standsBy =
        learns
            || onlyLearns
            || (!returns && AutopilotRule.standsBy(autopilot, present, newcomer.id()));
    boolean isAdmitted =
        present.has(newcomer.id(), newcomer.incarnation())
            && (standsBy || present.isVoter(newcomer.id()));
    if (present.isJoint() || isAdmitted) {
      return CompletableFuture.completedFuture(null);
    }
    return group
        .changeMembers(
            present,
            standsBy
                ? present.withLearner(newcomer.onlyLearning(onlyLearns))
                : present.withVoter(newcomer),
            timeout)
        .thenApply(outcome -> outcome);
  }

  private void answered(
      Member newcomer, @Nullable MembershipOutcome outcome, @Nullable Throwable failure) {
    asking.remove(newcomer.id());
    if (outcome == null && failure == null) {
      return;
    }
    String why = String.valueOf(failure == null ? outcome : failure);
    if (outcome instanceof Refused refused) {
      why = refused.explanation();
      listener.answered(newcomer, why, refused.why() == Refusal.STILL_RUNS);
    } else if (outcome instanceof MembershipOutcome.Unknown unknown) {
      why = unknown.reason();
      listener.answered(newcomer, why, false);
    }
    String answer =
        "'%s' at %s %s"
            .formatted(
                newcomer.id(),
                newcomer.address(),
                outcome instanceof Changed changed
                    ? changed.members().isVoter(newcomer.id())
                        ? "has joined"
                        : "has joined, and does not vote"
                    : "wants to join and does not vote yet: " + why);
    if (!answer.equals(lastAnswers.put(newcomer.id(), answer))) {
      log.accept(answer);
    }
  }
}
