package io.pekkoraft.admin.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.admin.health.HealthVerdict.Level;
import io.pekkoraft.api.Explanation;
import io.pekkoraft.api.MemberProgress;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.api.RaftStatus.Role;
import io.pekkoraft.api.StoppedApplying;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.GroupIdentity;
import io.pekkoraft.log.Member;
import io.pekkoraft.log.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** In these tests, each member's id is one letter. A capital letter denotes a witness. */
class HealthVerdictTest {
  private static final Configuration ABC = new Configuration(members("abc"));

  /** The parts of a member's answer that the tests vary. */
  private record Report(
      NodeId id,
      Role role,
      long term,
      @Nullable NodeId leader,
      Set<NodeId> hears,
      boolean stopped,
      boolean full,
      String reason) {
    Surveyor.Source among(Configuration members) {
      return among(members, 1, 1);
    }

    Surveyor.Source among(Configuration members, long epoch, long lastIndex) {
      RaftStatus status =
          new RaftStatus(
              new GroupIdentity("cluster", "group", epoch),
              id,
              role,
              term,
              leader,
              1,
              1,
              1,
              lastIndex,
              1,
              0,
              members,
              reason,
              stopped ? new StoppedApplying(2, 0, reason, "") : null,
              members.members().stream()
                  .map(Member::id)
                  .map(one ->
                      new MemberProgress(one, hears.contains(one), 0, 0, 1, 0, Duration.ZERO))
                  .toList(),
              "",
              false,
              Duration.ZERO,
              1,
              Set.of());
      var store = new Explanation.Queue("store", full ? 10 : 9, 10);
      var why = new Explanation(status, List.of(), List.of(), List.of(store), List.of(), List.of());
      return () -> CompletableFuture.completedFuture(why);
    }
  }

  private static HealthVerdict verdict(Configuration members, Report... reports) {
    return verdict(Stream.of(reports).map(report -> report.among(members)).toList());
  }

  private static HealthVerdict verdict(List<Surveyor.Source> sources) {
    return Surveyor.judge(sources, Runnable::run).toCompletableFuture().join();
  }

  private static List<Member> members(String letters) {
    return letters
        .chars()
        .mapToObj(
            c -> new Member(NodeId.of(Character.toString(c)), 1, "", Character.isUpperCase(c)))
        .toList();
  }

  private static Report leader(String id, long term, String hears) {
    Set<NodeId> heard = members(hears).stream().map(Member::id).collect(Collectors.toSet());
    return new Report(NodeId.of(id), Role.LEADER, term, NodeId.of(id), heard, false, false, "");
  }

  private static Report follower(String id, long term, String leader) {
    return new Report(
        NodeId.of(id), Role.FOLLOWER, term, NodeId.of(leader), Set.of(), false, false, "");
  }

  private static Report leaderless(String id, Role role) {
    return new Report(NodeId.of(id), role, 1, null, Set.of(), false, false, "no leader");
  }

  private static Report with(Report r, boolean stopped, boolean full) {
    return new Report(
        r.id(), r.role(), r.term(), r.leader(), r.hears(), stopped, full, "a problem");
  }

  private static Report full(Report report) {
    return with(report, false, true);
  }

  private static void assertVerdict(
      Level level, String sentence, Configuration members, Report... reports) {
    HealthVerdict verdict = verdict(members, reports);
    assertThat(verdict.sentence()).isEqualTo(sentence);
    assertThat(verdict.level()).isEqualTo(level);
    assertThat(verdict.writable()).isEqualTo(level != Level.FAILING);
  }

  @Test
  void the_report_of_the_leader_is_enough_to_show_that_all_members_answer() {
    assertVerdict(
        Level.HEALTHY, "Healthy. a leads. All 3 voters answer.", ABC, leader("a", 1, "bc"));
  }

  @Test
  void a_healthy_verdict_warns_if_the_group_tolerates_no_failure() {
    assertVerdict(
        Level.HEALTHY,
        "Healthy. a leads. It is the only voter, so its loss stops writes.",
        new Configuration(members("a")),
        leader("a", 1, ""));
    assertVerdict(
        Level.HEALTHY,
        "Healthy. a leads. All voters answer, but the loss of one stops writes.",
        new Configuration(members("ab")),
        leader("a", 1, "b"));
  }

  @Test
  void a_voter_counts_as_unavailable_whenever_the_leader_cannot_reach_it() {
    assertVerdict(
        Level.DEGRADED,
        "2 of 3: one more loss stops writes. a leads. c is unavailable.",
        ABC,
        leader("a", 1, "b"),
        leaderless("c", Role.PRE_CANDIDATE));
    assertVerdict(
        Level.DEGRADED,
        "4 of 5: writes survive another loss. a leads. e is unavailable.",
        new Configuration(members("abcde")),
        leader("a", 1, "bcd"));
  }

  @Test
  void an_unavailable_learner_is_reported_but_learners_do_not_count_towards_the_majority() {
    Configuration withLearner = new Configuration(members("abc"), members("d"));
    assertVerdict(
        Level.DEGRADED,
        "Writes succeed, but d needs attention. a leads. d is unavailable.",
        withLearner,
        leader("a", 1, "bc"));
    assertVerdict(
        Level.FAILING,
        "No majority: writes fail. 1 of 3 voters is available and 2 are needed. b and c are"
            + " unavailable.",
        withLearner,
        leader("a", 1, "d"));
  }

  @Test
  void a_joint_configuration_needs_both_majorities() {
    assertVerdict(
        Level.FAILING,
        "No majority: writes fail. 3 of 5 voters are available and a majority of both the old and"
            + " the new voters is needed. d and e are unavailable.",
        new Configuration(members("ade"), members("abc"), List.of()),
        leader("a", 1, "bc"));
  }

  @Test
  void without_a_leader_writes_fail_and_a_failed_member_counts_as_unavailable() {
    assertVerdict(
        Level.FAILING,
        "No leader: writes fail. 1 of 3 voters is available and 2 are needed. b and c are"
            + " unavailable.",
        ABC,
        leaderless("a", Role.PRE_CANDIDATE),
        leaderless("b", Role.FAILED));
    assertVerdict(
        Level.FAILING,
        "No leader: writes fail. A majority of the voters answers, but has not elected a leader"
            + " yet.",
        ABC,
        leaderless("a", Role.PRE_CANDIDATE),
        follower("b", 1, "a"));
    assertThat(verdict(ABC).writable()).isFalse();
  }

  @Test
  void members_of_two_groups_with_one_name_are_told_apart_from_unavailable_ones() {
    HealthVerdict verdict =
        verdict(
            List.of(
                leaderless("a", Role.PRE_CANDIDATE).among(ABC, 7, 40),
                leader("b", 2, "c").among(ABC),
                follower("c", 2, "b").among(ABC)));

    assertThat(verdict.level()).isEqualTo(Level.DEGRADED);
    assertThat(verdict.sentence())
        .isEqualTo(
            "Two groups have this name. a belongs to another group than b. Both groups may have"
                + " confirmed writes, so keep all data directories until you have chosen one.");
  }

  @Test
  void members_on_directories_that_the_group_has_replaced_are_no_majority() {
    Member newA = new Member(NodeId.of("a"), 2, "", false);
    Member newB = new Member(NodeId.of("b"), 2, "", false);
    Configuration newest = new Configuration(List.of(newA, newB, members("c").get(0)));
    HealthVerdict verdict =
        verdict(
            List.of(
                leaderless("a", Role.PRE_CANDIDATE).among(ABC, 1, 10),
                leaderless("b", Role.PRE_CANDIDATE).among(ABC, 1, 20),
                leaderless("c", Role.PRE_CANDIDATE).among(newest, 1, 30)));

    assertThat(verdict.sentence())
        .isEqualTo(
            "No leader: writes fail. The group has readmitted a and b with other data directories,"
                + " as after a start without a volume. Start the members on those directories.");
  }

  @Test
  void the_verdict_names_the_leader_of_the_newest_term_even_if_that_leader_sent_no_report() {
    assertVerdict(
        Level.DEGRADED,
        "2 of 3: one more loss stops writes. b leads. a is unavailable.",
        ABC,
        leader("a", 1, "bc"),
        leader("b", 2, "c"));
    assertVerdict(
        Level.DEGRADED,
        "The leader b does not answer. c still follows it, so writes may succeed.",
        ABC,
        leader("a", 1, ""),
        follower("c", 2, "b"));
  }

  @Test
  void writes_fail_if_the_leader_has_stopped_applying_but_not_if_a_follower_has() {
    assertVerdict(
        Level.FAILING,
        "Stopped: writes fail. The leader a cannot apply a command, nor any that follows it.",
        ABC,
        with(leader("a", 1, "bc"), true, false));
    assertVerdict(
        Level.DEGRADED,
        "Writes succeed, but b needs attention. a leads.",
        ABC,
        leader("a", 1, "bc"),
        with(follower("b", 1, "a"), true, false));
  }

  @Test
  void writes_fail_when_every_member_that_takes_requests_is_full() {
    assertVerdict(
        Level.FAILING,
        "Memory is full: writes fail. Reads, deletions and lock releases still work. a leads.",
        new Configuration(members("abW")),
        full(leader("a", 1, "bW")),
        full(follower("b", 1, "a")),
        follower("W", 1, "a"));
    assertVerdict(
        Level.DEGRADED,
        "Memory is full on a. Writes succeed only through the other members. a leads.",
        ABC,
        full(leader("a", 1, "bc")),
        follower("b", 1, "a"));
  }
}
