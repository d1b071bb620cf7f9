package io.pekkoraft.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.pekkoraft.api.MembershipOutcome;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.Member;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.PeerMessage;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** Processes join an existing group through their settings, without an operator's command. */
@Tag("slow")
class JoiningTest {
  private static final Duration SOON = Duration.ofSeconds(20);

  private static ApplicationTestKit kit(int processes, String... founders) {
    ApplicationTestKit kit =
        ApplicationTestKit.of(system -> PekkoRaft.get(system).start("counter", new Counter()))
            .config("include classpath(\"pekko-raft-application.conf\")")
            .processes(processes);
    for (String founder : founders) {
      kit = kit.config(founder, listed(founders));
    }
    return kit;
  }

  private static String listed(String... names) {
    return Stream.of(names)
        .map("{ id = %1$s, host = %1$s, port = 2551 }"::formatted)
        .collect(Collectors.joining(", ", "pekko-raft.node.members = [", "]\n"));
  }

  private static String joining(String... names) {
    return listed(names) + "pekko-raft.node.join = true\n";
  }

  private static RaftMember member(ApplicationCluster cluster, String name) {
    return cluster.on(name, system -> PekkoRaft.get(system).group("counter").orElseThrow());
  }

  private static <T> T ask(
      ApplicationCluster cluster, String name, Function<RaftMember, CompletionStage<T>> question) {
    RaftMember member = member(cluster, name);
    CompletionStage<T> answer = cluster.on(name, system -> question.apply(member));
    return cluster.await("an answer of " + name, SOON, answer);
  }

  private static Configuration members(ApplicationCluster cluster, String name, String group) {
    CompletionStage<RaftStatus> status =
        cluster.on(name, system -> PekkoRaft.get(system).group(group).orElseThrow().status());
    return cluster.await("the status of " + name, SOON, status).configuration();
  }

  private static void awaitMembers(ApplicationCluster cluster, String members) {
    for (String group : List.of("counter", "coordination")) {
      for (int i = 0; i < 300 && !members(cluster, "a", group).describe().equals(members); i++) {
        cluster.elapse(Duration.ofMillis(100));
      }
      assertThat(members(cluster, "a", group).describe()).as(group).isEqualTo(members);
    }
  }

  @Test
  void a_joining_process_becomes_a_standby_and_replaces_a_lost_voter_in_all_groups() {
    try (ApplicationCluster cluster =
        kit(4, "a", "b", "c")
            .config("pekko-raft.coordination.start = at-once")
            .config("pekko-raft.autopilot.replace-after = 10 s")
            .config("d", joining("b", "d"))
            .seed(6)
            .start()) {
      awaitMembers(cluster, "a, b, c, d (learns)");
      cluster.crash("c");
      cluster.elapse(Duration.ofSeconds(5));
      awaitMembers(cluster, "a, b, c, d (learns)");
      cluster.elapse(Duration.ofSeconds(5));
      awaitMembers(cluster, "a, b, c (learns), d");
      cluster.start("c");
      assertThat(count(cluster, "c", "one")).isEqualTo(1);
      cluster.crash("b");
      cluster.elapse(Duration.ofSeconds(10));
      awaitMembers(cluster, "a, b (learns), c, d");
    }
  }

  private static RaftStatus status(ApplicationCluster cluster, String name) {
    return ask(cluster, name, RaftMember::status);
  }

  private static List<String> voters(ApplicationCluster cluster, String name) {
    Configuration members = status(cluster, name).configuration();
    return members.isJoint()
        ? List.of("joint")
        : members.voters().stream().map(voter -> voter.id().value()).toList();
  }

  private static void awaitVoters(ApplicationCluster cluster, String name, String... voters) {
    for (int i = 0; i < 200 && !voters(cluster, name).equals(List.of(voters)); i++) {
      cluster.elapse(Duration.ofMillis(100));
    }
    assertThat(voters(cluster, name)).as("voters according to " + name).containsExactly(voters);
  }

  /**
   * Retries the command until it is committed, and returns the count. A command that is sent twice
   * counts once.
   */
  private static long count(ApplicationCluster cluster, String name, String command) {
    for (int i = 0; i < 200; i++) {
      Outcome outcome = ask(cluster, name, member -> member.propose(command.getBytes(UTF_8), SOON));
      if (outcome instanceof Outcome.Committed committed) {
        return ByteBuffer.wrap(committed.result()).getLong();
      }
      cluster.elapse(Duration.ofMillis(100));
    }
    throw new AssertionError("'" + command + "' was not committed through " + name);
  }

  private static MembershipOutcome remove(ApplicationCluster cluster, String by, String who) {
    return change(cluster, by, present -> present.without(NodeId.of(who)));
  }

  private static MembershipOutcome change(
      ApplicationCluster cluster, String by, UnaryOperator<Configuration> change) {
    Configuration present = status(cluster, by).configuration();
    Configuration wanted = change.apply(present);
    return ask(cluster, by, member -> member.changeMembers(present, wanted, SOON));
  }

  @Test
  void a_process_joins_although_the_members_do_not_list_it() {
    try (ApplicationCluster cluster =
        kit(4, "a", "b", "c").config("d", joining("b", "d")).start()) {
      awaitVoters(cluster, "d", "a", "b", "c", "d");
      assertThat(count(cluster, "a", "one")).isEqualTo(1);
      assertThat(count(cluster, "d", "two")).isEqualTo(2);

      // All processes restart with unchanged settings.
      for (String name : cluster.names()) {
        cluster.crash(name);
      }
      cluster.names().forEach(cluster::start);
      cluster.crash("a");
      assertThat(count(cluster, "d", "three")).isEqualTo(3);
      awaitVoters(cluster, "b", "a", "b", "c", "d");
    }
  }

  @Test
  void a_newcomer_stays_a_learner_if_it_is_demoted_before_it_learns_of_its_promotion() {
    try (ApplicationCluster cluster =
        kit(4, "a", "b", "c").config("d", joining("b", "d")).seed(7).start()) {
      NodeId d = NodeId.of("d");
      // Delayed replies keep the joint configuration in force for longer.
      cluster.delay(PeerMessage.AppendReply.class, Duration.ofMillis(50));
      for (int i = 0; i < 20_000 && !status(cluster, "d").configuration().isJoint(); i++) {
        cluster.elapse(Duration.ofMillis(1));
      }
      cluster.isolate("d");
      awaitVoters(cluster, "a", "a", "b", "c", "d");
      assertThat(status(cluster, "d").configuration().isJoint())
          .as("d has not seen the completion of its promotion")
          .isTrue();
      assertThat(
              change(
                  cluster,
                  "a",
                  present -> present.withLearner(Objects.requireNonNull(present.member(d)))))
          .isInstanceOf(MembershipOutcome.Changed.class);
      cluster.heal();
      assertThat(count(cluster, "d", "one")).isEqualTo(1);
      cluster.elapse(SOON);
      assertThat(members(cluster, "d", "counter").describe()).isEqualTo("a, b, c, d (learns)");
    }
  }

  @Test
  void a_member_that_joins_as_a_learner_votes_only_after_an_explicit_promotion() {
    try (ApplicationCluster cluster =
        kit(4, "a", "b", "c")
            .config("pekko-raft.coordination.start = at-once")
            .config("pekko-raft.autopilot { replace-after = 10 s, voters = 5 }")
            .config("d", joining("b", "d") + "pekko-raft.node.learner = true\n")
            .seed(8)
            .start()) {
      awaitMembers(cluster, "a, b, c, d (learns)");
      cluster.crash("c");
      cluster.elapse(SOON);
      awaitMembers(cluster, "a, b, c, d (learns)");
      cluster.start("c");
      cluster.crash("d");
      cluster.machine("d").disk().wipe();
      cluster.start("d");
      cluster.elapse(SOON);
      awaitMembers(cluster, "a, b, c, d (learns)");
      assertThat(status(cluster, "d").reason()).isEmpty();

      assertThat(change(cluster, "a", present -> present.withVoter(member(present, "d"))))
          .isInstanceOf(MembershipOutcome.Changed.class);
      cluster.elapse(SOON);
      awaitVoters(cluster, "d", "a", "b", "c", "d");
    }
  }

  private static Member member(Configuration members, String name) {
    return Objects.requireNonNull(members.member(NodeId.of(name)));
  }

  @Test
  void a_newcomer_that_is_made_a_permanent_learner_while_catching_up_never_votes() {
    try (ApplicationCluster cluster =
        kit(4, "a", "b", "c").config("d", joining("b", "d")).seed(9).start()) {
      NodeId d = NodeId.of("d");
      crashWhileCatchingUp(cluster);
      assertThat(
              change(
                  cluster,
                  "a",
                  present -> present.withLearner(member(present, "d").onlyLearning(true))))
          .isInstanceOf(MembershipOutcome.Changed.class);
      cluster.start("d");
      for (int i = 0; i < 200; i++) {
        cluster.elapse(Duration.ofMillis(100));
        assertThat(members(cluster, "a", "counter").isVoter(d)).isFalse();
      }
      assertThat(members(cluster, "d", "counter").describe()).isEqualTo("a, b, c, d (learns)");
      assertThat(status(cluster, "d").reason()).isEmpty();
    }
  }

  @Test
  void a_newcomer_is_promoted_even_if_it_loses_its_disk_and_all_members_restart() {
    try (ApplicationCluster cluster =
        kit(4, "a", "b", "c").config("d", joining("b", "d")).seed(9).start()) {
      crashWhileCatchingUp(cluster);
      cluster.machine("d").disk().wipe();
      for (String name : List.of("a", "b", "c")) {
        cluster.crash(name);
        cluster.start(name);
      }

      cluster.start("d");

      awaitVoters(cluster, "a", "a", "b", "c", "d");
    }
  }

  private static void crashWhileCatchingUp(ApplicationCluster cluster) {
    NodeId d = NodeId.of("d");
    cluster.machine("d").disk().setLatency(Duration.ofMillis(300), Duration.ofMillis(300));
    for (int i = 0; i < 20_000 && status(cluster, "a").configuration().member(d) == null; i++) {
      cluster.elapse(Duration.ofMillis(1));
    }
    cluster.crash("d");
    cluster.machine("d").disk().setLatency(Duration.ZERO, Duration.ZERO);
    cluster.elapse(Duration.ofMillis(100));
    assertThat(members(cluster, "a", "counter").describe()).isEqualTo("a, b, c, d (learns)");
  }

  @Test
  void a_process_does_not_join_a_group_with_a_different_cluster_name() {
    try (ApplicationCluster cluster =
        kit(4, "a", "b", "c")
            .config("d", joining("b", "d") + "pekko-raft.node.cluster = another\n")
            .seed(10)
            .start()) {
      assertThat(count(cluster, "a", "one")).isEqualTo(1);
      cluster.elapse(SOON);
      assertThat(members(cluster, "a", "counter").describe()).isEqualTo("a, b, c");
      assertThat(member(cluster, "d").whyNotStarted()).contains("has not found it");
    }
  }

  @Test
  void a_joined_member_rejoins_after_a_disk_loss_even_without_the_join_setting() {
    try (ApplicationCluster cluster =
        kit(4, "a", "b", "c").config("d", joining("b", "d")).seed(9).start()) {
      awaitVoters(cluster, "a", "a", "b", "c", "d");
      assertThat(count(cluster, "d", "one")).isEqualTo(1);
      cluster.crash("d");
      cluster.machine("d").disk().wipe();
      cluster.configure("d", listed("a", "b", "c", "d"));
      cluster.start("d");
      cluster.elapse(SOON);
      awaitVoters(cluster, "d", "a", "b", "c", "d");
      cluster.crash("a");
      assertThat(count(cluster, "d", "two")).isEqualTo(2);
    }
  }

  @Test
  void a_newcomer_does_not_disturb_a_group_that_is_being_formed() {
    try (ApplicationCluster cluster =
        kit(4, "a", "b", "c").config("d", joining("a", "b", "c", "d")).seed(2).start()) {
      cluster.crash("c");
      cluster.elapse(Duration.ofSeconds(3));
      assertThat(member(cluster, "d").whyNotStarted())
          .contains("is trying to join the group 'counter'", "no member of it has answered");
      cluster.start("c");
      awaitVoters(cluster, "c", "a", "b", "c", "d");
    }
  }

  @Test
  void a_member_is_replaced_by_a_process_with_the_same_id_and_an_empty_disk() {
    try (ApplicationCluster cluster = kit(3, "a", "b", "c").seed(3).start()) {
      assertThat(count(cluster, "c", "one")).isEqualTo(1);
      cluster.crash("c");
      cluster.machine("c").disk().wipe();
      cluster.configure(
          "c", joining("a", "b", "c") + "pekko-raft.node.readmission = by-operator\n");
      cluster.start("c");
      cluster.elapse(SOON);
      assertThat(member(cluster, "c").whyNotStarted())
          .as("c is still a member, but has lost its data")
          .contains("NEEDS_READMISSION");

      cluster.crash("c");
      assertThat(remove(cluster, "a", "c")).isInstanceOf(MembershipOutcome.Changed.class);
      cluster.start("c");
      awaitVoters(cluster, "b", "a", "b", "c");
      cluster.crash("a");
      assertThat(count(cluster, "c", "two")).isEqualTo(2);
    }
  }

  @Test
  void a_removed_member_does_not_come_back_by_itself() {
    try (ApplicationCluster cluster =
        kit(4, "a", "b", "c").config("d", joining("a", "b", "c", "d")).seed(4).start()) {
      awaitVoters(cluster, "a", "a", "b", "c", "d");
      awaitVoters(cluster, "d", "a", "b", "c", "d");
      cluster.elapse(Duration.ofSeconds(1));
      assertThat(remove(cluster, "b", "d")).isInstanceOf(MembershipOutcome.Changed.class);
      cluster.crash("d");
      cluster.start("d");
      cluster.elapse(SOON);
      awaitVoters(cluster, "a", "a", "b", "c");
      assertThat(status(cluster, "d").reason())
          .startsWith("this member was removed from the group");
      Outcome refused = ask(cluster, "d", member -> member.propose(new byte[0], SOON));
      assertThat(refused)
          .isEqualTo(
              new Outcome.NoLeader(status(cluster, "d").reason(), Outcome.Cause.MEMBER_REMOVED));
      assertThat(status(cluster, "d").removed()).isTrue();
      assertThat(status(cluster, "a").removed()).isFalse();
    }
  }

  @Test
  void a_removed_member_with_an_empty_disk_reports_the_remedy_and_does_not_disturb_the_group() {
    Logger formation = (Logger) LoggerFactory.getLogger("io.pekkoraft.cluster.formation");
    ListAppender<ILoggingEvent> logged = new ListAppender<>();
    logged.start();
    formation.setLevel(Level.INFO);
    formation.addAppender(logged);
    try (ApplicationCluster cluster = kit(3, "a", "b", "c").seed(8).start()) {
      assertThat(count(cluster, "c", "one")).isEqualTo(1);
      cluster.crash("c");
      assertThat(count(cluster, "a", "two")).isEqualTo(2);
      cluster.elapse(Duration.ofSeconds(1));
      assertThat(remove(cluster, "a", "c")).isInstanceOf(MembershipOutcome.Changed.class);
      cluster.machine("c").disk().wipe();
      cluster.start("c");
      for (int i = 0; i < 100; i++) {
        cluster.elapse(Duration.ofMillis(100));
        assertThat(members(cluster, "a", "counter").describe()).isEqualTo("a, b");
      }
      assertThat(member(cluster, "c").whyNotStarted()).contains("pekko-raft.node.join = true");
      assertThat(logged.list).hasSizeLessThanOrEqualTo(2); // a and b log one line each
      assertThat(logged.list).allMatch(line -> line.getLevel() == Level.INFO);
    } finally {
      formation.detachAppender(logged);
      formation.setLevel(null);
    }
  }

  @Test
  void a_standby_that_was_removed_stays_out() {
    try (ApplicationCluster cluster =
        kit(4, "a", "b", "c")
            .config("pekko-raft.coordination.start = at-once")
            .config("pekko-raft.autopilot.replace-after = 10 minutes")
            .config("d", joining("b", "d"))
            .seed(7)
            .start()) {
      awaitMembers(cluster, "a, b, c, d (learns)");
      cluster.elapse(Duration.ofSeconds(1));
      assertThat(remove(cluster, "b", "d")).isInstanceOf(MembershipOutcome.Changed.class);
      cluster.elapse(SOON);
      assertThat(members(cluster, "a", "counter").describe()).isEqualTo("a, b, c");
      cluster.crash("d");
      cluster.start("d");
      cluster.elapse(SOON);
      assertThat(members(cluster, "a", "counter").describe()).isEqualTo("a, b, c");
    }
  }

  @Test
  void a_restarted_member_finds_a_leader_that_joined_during_its_absence() {
    try (ApplicationCluster cluster =
        kit(4, "a", "b", "c").config("d", joining("a", "b", "d")).seed(5).start()) {
      cluster.crash("d");
      awaitVoters(cluster, "c", "a", "b", "c");
      assertThat(count(cluster, "c", "one")).isEqualTo(1);
      cluster.crash("c");
      cluster.start("d");
      awaitVoters(cluster, "d", "a", "b", "c", "d");
      for (int i = 0; i < 100 && member(cluster, "d").leadership() == null; i++) {
        for (String name : List.of("a", "b")) {
          ask(cluster, name, member -> member.transferLeadership(NodeId.of("d"), SOON));
        }
        cluster.elapse(Duration.ofMillis(100));
      }
      assertThat(member(cluster, "d").leadership()).isNotNull();
      cluster.start("c");
      awaitVoters(cluster, "c", "a", "b", "c", "d");
    }
  }
}
