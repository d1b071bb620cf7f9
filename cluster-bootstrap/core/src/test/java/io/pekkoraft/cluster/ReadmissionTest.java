package io.pekkoraft.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.MembershipOutcome;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftHealth;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.Member;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.PeerMessage.AppendReply;
import io.pekkoraft.persistence.file.Storage;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import io.pekkoraft.testkit.fullstack.Disk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A member whose disk is lost or damaged rejoins automatically, with a new incarnation. */
@Tag("slow")
class ReadmissionTest {
  private static final Duration SOON = Duration.ofSeconds(20);

  private static final String JOURNAL = "/data/journal";

  /** The group that singletons and leases use. */
  private static final String COORDINATION = "coordination";

  private static ApplicationCluster cluster(long seed) {
    return cluster(seed, "");
  }

  private static ApplicationCluster cluster(long seed, String settings) {
    return ApplicationTestKit.of(
            system -> {
              PekkoRaft.get(system).start("counter", new Counter());
              PekkoRaft.get(system).start("other", new Counter());
            })
        .config("include classpath(\"pekko-raft-application.conf\")")
        .config("pekko-raft.coordination.start = at-once")
        .config(settings)
        .processes(3)
        .seed(seed)
        .start();
  }

  private static RaftMember member(ApplicationCluster cluster, String name, String group) {
    return cluster.on(name, system -> PekkoRaft.get(system).group(group).orElseThrow());
  }

  private static <T> T ask(
      ApplicationCluster cluster,
      String name,
      String group,
      Function<RaftMember, CompletionStage<T>> question) {
    RaftMember member = member(cluster, name, group);
    CompletionStage<T> answer = cluster.on(name, system -> question.apply(member));
    return cluster.await("an answer of " + name, SOON, answer);
  }

  static RaftStatus status(ApplicationCluster cluster, String name, String group) {
    return ask(cluster, name, group, RaftMember::status);
  }

  static long count(ApplicationCluster cluster, String name, String group, String command) {
    for (int i = 0; i < 200; i++) {
      Outcome outcome =
          ask(cluster, name, group, member -> member.propose(command.getBytes(UTF_8), SOON));
      if (outcome instanceof Outcome.Committed committed) {
        return ByteBuffer.wrap(committed.result()).getLong();
      }
      cluster.elapse(Duration.ofMillis(100));
    }
    throw new AssertionError(
        "'"
            + command
            + "' was not committed through "
            + name
            + ": "
            + status(cluster, name, group));
  }

  private static long incarnation(ApplicationCluster cluster, String asked, String of) {
    Configuration members = status(cluster, asked, "counter").configuration();
    Member member = members.member(NodeId.of(of));
    return member == null ? 0 : member.incarnation();
  }

  static boolean votes(ApplicationCluster cluster, String asked, String name, String group) {
    Configuration members = status(cluster, asked, group).configuration();
    long own = member(cluster, name, group).identity().incarnation();
    return !members.isJoint()
        && members.isVoter(NodeId.of(name))
        && members.has(NodeId.of(name), own);
  }

  /**
   * Waits until the node has a new incarnation and is a voter in all groups.
   *
   * @param before its previous incarnation in the group 'counter'
   */
  private static void awaitReadmitted(ApplicationCluster cluster, String name, long before) {
    String asked = cluster.others(name).get(0);
    for (int i = 0; i < 300 && incarnation(cluster, asked, name) == before; i++) {
      cluster.elapse(Duration.ofMillis(100));
    }
    assertThat(incarnation(cluster, asked, name))
        .as("the incarnation of %s, whose status is %s", name, status(cluster, name, "counter"))
        .isNotEqualTo(before);
    for (String group : List.of("counter", "other", COORDINATION)) {
      for (int i = 0; i < 300 && !votes(cluster, asked, name, group); i++) {
        cluster.elapse(Duration.ofMillis(100));
      }
      assertThat(votes(cluster, asked, name, group))
          .as("%s votes in %s: %s", name, group, status(cluster, name, group))
          .isTrue();
    }
  }

  /**
   * Crashes the member {@code gone}. Then asserts that the readmitted member {@code back} can
   * commit commands, and that no acknowledged write is lost.
   */
  private static void assertCommitsWithout(ApplicationCluster cluster, String gone, String back) {
    cluster.crash(gone);
    assertThat(count(cluster, back, "counter", "three")).isEqualTo(3);
    assertThat(count(cluster, back, "other", "two")).isEqualTo(2);
    assertThat(status(cluster, back, "counter").reason()).isEmpty();
  }

  @Test
  void a_member_whose_data_directory_was_deleted_comes_back_by_itself() {
    try (ApplicationCluster cluster = cluster(1)) {
      assertThat(count(cluster, "c", "counter", "one")).isEqualTo(1);
      assertThat(count(cluster, "c", "other", "one")).isEqualTo(1);
      long before = incarnation(cluster, "a", "c");
      cluster.crash("c");
      assertThat(count(cluster, "a", "counter", "two")).isEqualTo(2);
      cluster.machine("c").disk().wipe();
      cluster.start("c");
      awaitReadmitted(cluster, "c", before);
      assertCommitsWithout(cluster, "a", "c");
    }
  }

  /**
   * If the member reported readiness earlier, a rolling restart would stop the next member and
   * leave only one voter.
   */
  @Test
  void a_member_that_comes_back_is_not_ready_before_it_is_a_voter() {
    try (ApplicationCluster cluster = cluster(1)) {
      assertThat(count(cluster, "c", "counter", "one")).isEqualTo(1);
      cluster.crash("c");
      cluster.machine("c").disk().wipe();
      cluster.start("c");
      cluster.delay(
          AppendReply.class, Duration.ofMillis(200)); // c is promoted long after it catches up
      RaftStatus status = status(cluster, "c", "counter");
      for (int i = 0; i < 2_000 && !RaftHealth.of(status).ready(); i++) {
        cluster.elapse(Duration.ofMillis(10));
        status = status(cluster, "c", "counter");
      }
      assertThat(RaftHealth.of(status).reason()).isEmpty();
      assertThat(status.configuration().isVoter(status.node())).as("%s", status).isTrue();
    }
  }

  @Test
  void a_member_whose_log_is_damaged_comes_back_by_itself() {
    try (ApplicationCluster cluster = cluster(2)) {
      assertThat(count(cluster, "b", "other", "one")).isEqualTo(1);
      assertThat(count(cluster, "b", "counter", "one")).isEqualTo(1);
      long before = incarnation(cluster, "a", "b");
      cluster.crash("b");
      cluster.machine("b").disk().damage();
      assertThat(count(cluster, "a", "counter", "two")).isEqualTo(2);
      cluster.start("b");
      awaitReadmitted(cluster, "b", before);
      assertCommitsWithout(cluster, "c", "b");

      // The new incarnation survives a restart.
      cluster.start("c");
      cluster.crash("b");
      cluster.start("b");
      cluster.crash("a");
      assertThat(count(cluster, "b", "counter", "four")).isEqualTo(4);
    }
  }

  @Test
  void a_member_on_an_old_copy_of_its_disk_comes_back_by_itself() {
    try (ApplicationCluster cluster = cluster(3)) {
      assertThat(count(cluster, "a", "other", "one")).isEqualTo(1);
      assertThat(count(cluster, "a", "counter", "one")).isEqualTo(1);
      String leader =
          cluster.names().stream()
              .filter(name -> member(cluster, name, "counter").leadership() != null)
              .findFirst()
              .orElseThrow();
      String follower = cluster.others(leader).get(0);
      long before = incarnation(cluster, leader, follower);
      Disk.Copy backup = cluster.machine(follower).disk().copy();
      assertThat(count(cluster, follower, "counter", "two")).isEqualTo(2);
      cluster.elapse(Duration.ofSeconds(1));
      cluster.crash(follower);
      cluster.machine(follower).disk().putBack(backup);
      cluster.start(follower);
      awaitReadmitted(cluster, follower, before);
      assertCommitsWithout(cluster, cluster.others(leader, follower).get(0), follower);
    }
  }

  @Test
  void a_process_with_the_id_of_a_running_member_stops_permanently() {
    try (ApplicationCluster cluster = cluster(4)) {
      assertThat(count(cluster, "a", "counter", "one")).isEqualTo(1);
      long before = incarnation(cluster, "a", "c");
      cluster.crash("b");
      cluster.machine("b").disk().wipe();
      cluster.configure(
          "b",
          """
          pekko-raft.node {
            id = c
            members = [{ id = a, host = a, port = 2551 }, { id = c, host = b, port = 2551 }]
          }
          """);
      cluster.start("b");
      cluster.elapse(SOON);
      assertThat(status(cluster, "b", "counter").role()).isEqualTo(RaftStatus.Role.FAILED);
      assertThat(status(cluster, "b", "counter").reason())
          .contains("c is already a running member");
      assertThat(incarnation(cluster, "a", "c")).isEqualTo(before);
      assertThat(count(cluster, "c", "counter", "two")).isEqualTo(2);
    }
  }

  @Test
  void without_a_majority_a_rejoining_member_reports_its_state_and_waits() {
    try (ApplicationCluster cluster = cluster(5)) {
      assertThat(count(cluster, "a", "counter", "one")).isEqualTo(1);
      assertThat(count(cluster, "a", "other", "one")).isEqualTo(1);
      cluster.elapse(Duration.ofSeconds(1));
      long before = incarnation(cluster, "a", "c");
      cluster.crash("b");
      cluster.crash("c");
      cluster.machine("c").disk().wipe();
      cluster.start("c");
      cluster.elapse(SOON);
      assertThat(status(cluster, "c", "counter").reason()).contains("comes back as a new one");
      cluster.start("b");
      awaitReadmitted(cluster, "c", before);
      assertThat(count(cluster, "c", "counter", "two")).isEqualTo(2);
    }
  }

  private static List<String> logFiles(ApplicationCluster cluster, String name) {
    try (Storage journal = cluster.machine(name).disk().durable(JOURNAL)) {
      return journal.list();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"store", ".wal"})
  void a_member_whose_log_cannot_be_opened_at_all_comes_back_by_itself(String lost) {
    try (ApplicationCluster cluster = cluster(6)) {
      assertThat(count(cluster, "b", "other", "one")).isEqualTo(1);
      assertThat(count(cluster, "b", "counter", "one")).isEqualTo(1);
      long before = incarnation(cluster, "a", "b");
      cluster.crash("b");
      logFiles(cluster, "b").stream()
          .filter(file -> file.endsWith(lost))
          .forEach(file -> cluster.machine("b").disk().lose(JOURNAL, file));
      List<String> left = logFiles(cluster, "b");
      assertThat(count(cluster, "a", "counter", "two")).isEqualTo(2);
      cluster.start("b");
      awaitReadmitted(cluster, "b", before);
      assertThat(logFiles(cluster, "b"))
          .containsAll(left.stream().map(file -> file + ".set-aside-1").toList());
      assertCommitsWithout(cluster, "c", "b");

      // The new incarnation survives a restart.
      cluster.start("c");
      cluster.crash("b");
      cluster.start("b");
      cluster.crash("a");
      assertThat(count(cluster, "b", "counter", "four")).isEqualTo(4);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 100, 300, 1_000, 100_000})
  void a_member_whose_disk_fills_while_it_rejoins_continues_when_space_is_freed(int freeBytes) {
    try (ApplicationCluster cluster = cluster(11)) {
      assertThat(count(cluster, "a", "counter", "one")).isEqualTo(1);
      assertThat(count(cluster, "a", "other", "one")).isEqualTo(1);
      long before = incarnation(cluster, "a", "c");
      Disk disk = cluster.machine("c").disk();
      cluster.crash("c");
      disk.damage();
      cluster.start("c");
      cluster.machine("c").hang("pekko-raft.state-machine-dispatcher"::equals);
      cluster.elapse(Duration.ofSeconds(2));
      assertThat(member(cluster, "c", "counter").whyNotStarted()).contains("comes back");
      disk.setCopiesOnWrite(true);
      disk.setUsable(freeBytes);
      cluster.machine("c").hangNoMore();
      cluster.elapse(Duration.ofSeconds(62));
      if (freeBytes == 0) {
        assertThat(status(cluster, "c", "counter").reason()).contains("No space left", "by itself");
      }

      disk.heal();

      awaitReadmitted(cluster, "c", before);
    }
  }

  @Test
  void a_node_whose_log_was_once_damaged_can_form_a_new_group() {
    try (ApplicationCluster cluster = cluster(7)) {
      assertThat(count(cluster, "b", "counter", "one")).isEqualTo(1);
      String proposer = "a"; // the founder with the lowest id
      long before = incarnation(cluster, "b", proposer);
      cluster.crash(proposer);
      cluster.machine(proposer).disk().damage();
      cluster.start(proposer);
      awaitReadmitted(cluster, proposer, before);
      for (String name : cluster.names()) {
        cluster.on(name, system -> PekkoRaft.get(system).start("later", new Counter()));
      }
      assertThat(count(cluster, "b", "later", "one")).isEqualTo(1);
      cluster.crash(proposer);
      assertThat(count(cluster, "b", "later", "two")).isEqualTo(2);
    }
  }

  private static String members(ApplicationCluster cluster, String asked) {
    return status(cluster, asked, "counter").configuration().describe();
  }

  private static void awaitMembers(ApplicationCluster cluster, String asked, String members) {
    for (int i = 0; i < 300 && !members(cluster, asked).equals(members); i++) {
      cluster.elapse(Duration.ofMillis(100));
    }
    assertThat(members(cluster, asked)).isEqualTo(members);
  }

  private static void change(
      ApplicationCluster cluster, String by, UnaryOperator<Configuration> change) {
    Configuration present = status(cluster, by, "counter").configuration();
    Configuration wanted = change.apply(present);
    MembershipOutcome outcome =
        ask(cluster, by, "counter", member -> member.changeMembers(present, wanted, SOON));
    if (outcome
        instanceof
        MembershipOutcome.Unknown) { // a leader that is to be demoted steps down first, so retry
      outcome = ask(cluster, by, "counter", member -> member.changeMembers(present, wanted, SOON));
    }
    assertThat(outcome).isInstanceOf(MembershipOutcome.Changed.class);
  }

  @Test
  void a_learner_that_lost_its_disk_rejoins_as_a_learner() {
    try (ApplicationCluster cluster = cluster(8)) {
      assertThat(count(cluster, "a", "counter", "one")).isEqualTo(1);
      NodeId c = NodeId.of("c");
      change(cluster, "a", present -> present.withLearner(member(present, c)));
      long before = incarnation(cluster, "a", "c");
      for (int i = 0; i < 2; i++) {
        cluster.crash("c");
        cluster.machine("c").disk().wipe();
        cluster.start("c");
        cluster.elapse(SOON);
        assertThat(members(cluster, "a")).isEqualTo("a, b, c (learns)");
        assertThat(incarnation(cluster, "a", "c")).isNotEqualTo(before);
        assertThat(status(cluster, "c", "counter").reason()).isEmpty();
        before = incarnation(cluster, "a", "c");
        for (String name : List.of("a", "b")) { // c must stay a learner after a and b restart
          cluster.crash(name);
          cluster.start(name);
        }
        cluster.elapse(SOON);
      }

      change(cluster, "a", present -> present.withVoter(member(present, c)));
      cluster.crash("b");
      assertThat(count(cluster, "c", "counter", "two")).isEqualTo(2);
    }
  }

  private static Member member(Configuration members, NodeId id) {
    return Objects.requireNonNull(members.member(id));
  }

  @Test
  void a_member_that_loses_its_disk_again_before_it_is_admitted_still_rejoins() {
    try (ApplicationCluster cluster = cluster(9)) {
      assertThat(count(cluster, "a", "counter", "one")).isEqualTo(1);
      long before = incarnation(cluster, "a", "c");
      cluster.crash("c");
      cluster.machine("c").disk().wipe();
      cluster.start("c");
      for (String name : List.of("a", "b")) { // slow disks let the test observe the removal
        cluster.machine(name).disk().setLatency(Duration.ofMillis(50), Duration.ofMillis(50));
      }
      for (int i = 0; i < 1000 && members(cluster, "a").contains("c"); i++) {
        cluster.elapse(Duration.ofMillis(10));
      }
      assertThat(members(cluster, "a"))
          .as("c has a new incarnation, and the old one is removed")
          .isEqualTo("a, b");
      cluster.crash("c");
      cluster.machine("c").disk().wipe();
      cluster.start("c");
      awaitReadmitted(cluster, "c", before);
      awaitMembers(cluster, "a", "a, b, c");
    }
  }

  private static void removeAndLoseTheLeader(ApplicationCluster cluster) {
    for (String name : List.of("a", "b")) { // slow disks let the test observe the removal
      cluster.machine(name).disk().setLatency(Duration.ofMillis(50), Duration.ofMillis(50));
    }
    for (int i = 0; i < 1000 && members(cluster, "a").contains("c"); i++) {
      cluster.elapse(Duration.ofMillis(10));
    }
    assertThat(members(cluster, "a"))
        .as("c has a new incarnation, and the old one is removed")
        .isEqualTo("a, b");
    String leader = member(cluster, "a", "counter").leadership() == null ? "b" : "a";
    cluster.crash(leader);
    cluster.start(leader);
  }

  /** The group has enough voters without c, so an ordinary newcomer would become a standby. */
  @Test
  void a_readmitted_voter_regains_its_vote_even_if_the_leader_crashes() {
    try (ApplicationCluster cluster =
        cluster(10, "pekko-raft.autopilot { replace-after = 1 hour, voters = 2 }")) {
      assertThat(count(cluster, "a", "counter", "one")).isEqualTo(1);
      long before = incarnation(cluster, "a", "c");
      cluster.crash("c");
      cluster.machine("c").disk().wipe();
      cluster.start("c");
      removeAndLoseTheLeader(cluster);
      awaitReadmitted(cluster, "c", before);
    }
  }
}
