package io.pekkoraft.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.RaftStatus.Role;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.Member;
import io.pekkoraft.message.NodeCommand.Envelope;
import io.pekkoraft.message.PeerMessage.AppendEntries;
import io.pekkoraft.message.PeerMessage.PreVoteReply;
import io.pekkoraft.message.PeerMessage.VoteRequest;
import io.pekkoraft.testkit.quality.QualityFigures;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Replaces three members by three others in one change (Raft 6).
 *
 * <p>The first test delivers each configuration entry to the members in every possible order, and
 * crashes the leader after each delivery. A committed change must survive, and the group must stay
 * available.
 *
 * <p>In the second test, one candidate has the configuration entry and another does not. Both
 * campaign in the same term, and their vote requests are delivered in every order.
 */
@Tag("slow")
class MembershipOrdersTest {
  private static final String LEADER = "a";
  private static final List<String> OLD = List.of("a", "b", "c");
  private static final List<String> NEW = List.of("d", "e", "f");
  private static final Duration FLUSH_TIME = Duration.ofMillis(20);

  /** The configuration entry that is in flight: the joint one or the final one. */
  private enum Step {
    JOINT,
    SETTLED;

    /** Returns whether the leader and the given members are enough to commit the entry. */
    boolean isAgreed(List<String> reached) {
      long fresh = reached.stream().filter(NEW::contains).count();
      long old = 1 + reached.stream().filter(OLD::contains).count();
      return fresh >= 2 && (this == SETTLED || old >= 2);
    }
  }

  /**
   * A group whose leader has sent the configuration entry of a {@link Step}. The network holds that
   * entry back.
   */
  private static final class Run {
    private final Cluster cluster = Cluster.of(3);
    private final long index;

    Run(Step step) {
      cluster.onlyMayWin(LEADER);
      assertThat(cluster.awaitLeader()).isEqualTo(LEADER);
      cluster.holdNoMore();
      cluster.commit(LEADER);
      NEW.forEach(name -> assertThat(cluster.join()).isEqualTo(name));
      cluster.awaitChanged(cluster.changeMembers(LEADER, OLD, NEW));
      cluster.awaitConverged();
      // Before it appends the joint configuration, the leader appends one entry that tests the
      // members' disks.
      index = cluster.appliedIndex(LEADER) + (step == Step.JOINT ? 2 : 3);
      cluster.simulator().network().hold(this::holdsTheEntry);
      cluster.changeMembers(LEADER, NEW, List.of());
      cluster.await("the entry is on its way", Duration.ofSeconds(3), () -> isOnItsWay(step));
    }

    private boolean holdsTheEntry(Envelope envelope) {
      return envelope.message() instanceof AppendEntries append
          && !append.slice().isEmpty()
          && append.slice().lastIndex() >= index;
    }

    private boolean isOnItsWay(Step step) {
      List<String> receivers = step == Step.JOINT ? cluster.others(LEADER) : NEW;
      return receivers.stream().allMatch(name -> find(name) != null);
    }

    private @Nullable Envelope find(String receiver) {
      return cluster.held(AppendEntries.class).stream()
          .filter(e -> e.header().to().value().equals(receiver))
          .findFirst()
          .orElse(null);
    }

    void reaches(String receiver) {
      cluster.deliver(Objects.requireNonNull(find(receiver), receiver));
      cluster.elapse(FLUSH_TIME);
    }

    boolean isCommitted() {
      return cluster.member(LEADER).state().commitIndex() >= index;
    }

    /** Crashes the leader, and returns the configuration that its successor settles on. */
    Configuration withoutLeader() {
      cluster.crash(LEADER);
      return afterwards();
    }

    Configuration afterwards() {
      cluster.discardHeld();
      cluster.holdNoMore();
      List<String> rest = cluster.others(LEADER);
      cluster.await(
          "a new leader has completed the change",
          Duration.ofSeconds(20),
          () ->
              rest.stream()
                  .anyMatch(name ->
                      cluster.member(name).isLeader()
                          && !cluster.configuration().isJoint()
                          && cluster.member(name).state().isConfigurationCommitted()));
      cluster.commit(cluster.awaitLeaderAmong(rest));
      return cluster.configuration();
    }
  }

  private static List<String> voters(Configuration configuration) {
    return configuration.voters().stream().map(Member::id).map(Object::toString).toList();
  }

  /** Tests this delivery order, and all longer orders that start with it. */
  private static void play(Step step, List<String> reached, List<String> left, long[] counts) {
    Run run = new Run(step);
    reached.forEach(run::reaches);
    boolean agreed = step.isAgreed(reached);
    String order = step + " to " + reached;
    assertThat(run.isCommitted()).as(order).isEqualTo(agreed);
    List<String> after = voters(run.withoutLeader());
    if (agreed || step == Step.SETTLED) {
      assertThat(after).as(order).isEqualTo(NEW);
    } else {
      assertThat(after).as(order).isIn(OLD, NEW);
    }
    counts[after.equals(NEW) ? 1 : 0]++;
    for (String next : left) {
      List<String> longer = new ArrayList<>(reached);
      longer.add(next);
      play(step, longer, left.stream().filter(name -> !name.equals(next)).toList(), counts);
    }
  }

  @Test
  void in_every_order_a_joint_configuration_commits_only_with_both_majorities() {
    long[] joint = new long[2];
    play(Step.JOINT, List.of(), List.of("b", "c", "d", "e", "f"), joint);
    long[] settled = new long[2];
    play(Step.SETTLED, List.of(), NEW, settled);
    assertThat(joint).doesNotContain(0);
    QualityFigures.of("Three members replaced by three others")
        .add(
            "orders in which the change reaches the other members",
            joint[0] + joint[1] + settled[1])
        .add("orders that leave the old members in place after the loss of the leader", joint[0])
        .write();
  }

  // --- two candidates

  /** A vote request. Both candidates have already voted for themselves. */
  private record Ask(String from, String voter) {}

  /**
   * Returns the expected winner, or an empty string if no candidate wins. Each voter grants the
   * first request it gets. A candidate needs the votes of two old voters under the old
   * configuration, of two new voters under the new one, and of two of each under the joint one.
   */
  private static String winner(Step step, List<Ask> order) {
    Set<String> voted = new HashSet<>(List.of("b", "d"));
    Set<Ask> votes = new HashSet<>(List.of(new Ask("b", "b"), new Ask("d", "d")));
    for (Ask ask : order) {
      if (voted.add(ask.voter())) {
        votes.add(ask);
      }
      for (String candidate : List.of("b", "d")) {
        boolean knowsStep = candidate.equals("d");
        boolean needsOld = step == Step.JOINT || !knowsStep;
        boolean needsNew = step == Step.SETTLED || knowsStep;
        if ((!needsOld || count(votes, candidate, OLD) >= 2)
            && (!needsNew || count(votes, candidate, NEW) >= 2)) {
          return candidate;
        }
      }
    }
    return "";
  }

  private static long count(Set<Ask> votes, String candidate, List<String> members) {
    return votes.stream()
        .filter(vote -> vote.from().equals(candidate) && members.contains(vote.voter()))
        .count();
  }

  /**
   * Crashes the leader when member d is the only follower with the configuration entry. Then makes
   * members b and d the only candidates.
   */
  private static Run election(Step step) {
    Run run = new Run(step);
    run.reaches("d");
    Cluster cluster = run.cluster;
    cluster.crash(LEADER);
    Hold<PreVoteReply> grants = cluster.hold(PreVoteReply.class);
    cluster.hold(VoteRequest.class);
    cluster.elapse(Cluster.SETTINGS.electionTimeout());
    cluster.fireElectionTimer("b");
    cluster.fireElectionTimer("d");
    cluster.elapse(FLUSH_TIME);
    for (HeldMessage<PreVoteReply> grant : grants.messages()) {
      grant.release();
    }
    cluster.elapse(FLUSH_TIME);
    assertThat(List.of(cluster.role("b"), cluster.role("d"))).containsOnly(Role.CANDIDATE);
    assertThat(cluster.term("b")).isEqualTo(cluster.term("d"));
    return run;
  }

  private static void elect(Step step, List<Ask> asked, List<Ask> left, Map<String, Integer> won) {
    Cluster cluster = election(step).cluster;
    for (Ask ask : asked) {
      Envelope request =
          cluster.held(VoteRequest.class).stream()
              .filter(e -> e.header().from().value().equals(ask.from()))
              .filter(e -> e.header().to().value().equals(ask.voter()))
              .findFirst()
              .orElseThrow();
      cluster.deliver(request);
      cluster.elapse(FLUSH_TIME);
    }
    String winner = winner(step, asked);
    for (String candidate : List.of("b", "d")) {
      assertThat(cluster.member(candidate).isLeader())
          .as("%s leads, after %s %s", candidate, step, asked)
          .isEqualTo(candidate.equals(winner));
    }
    won.merge(winner, 1, Integer::sum);
    for (Ask next : left) {
      List<Ask> longer = new ArrayList<>(asked);
      longer.add(next);
      elect(step, longer, left.stream().filter(ask -> !ask.equals(next)).toList(), won);
    }
  }

  @Test
  void in_every_order_at_most_one_of_two_candidates_with_different_configurations_wins() {
    Map<String, Integer> joint = new HashMap<>();
    elect(
        Step.JOINT,
        List.of(),
        List.of(new Ask("b", "c"), new Ask("d", "c"), new Ask("d", "e"), new Ask("d", "b")),
        joint);
    assertThat(joint).containsOnlyKeys("", "b"); // d would need b's vote, but b voted for itself
    Map<String, Integer> settled = new HashMap<>();
    elect(
        Step.SETTLED,
        List.of(),
        List.of(new Ask("b", "c"), new Ask("b", "e"), new Ask("b", "f"), new Ask("d", "e")),
        settled);
    assertThat(settled).containsOnlyKeys("", "b", "d");
  }
}
