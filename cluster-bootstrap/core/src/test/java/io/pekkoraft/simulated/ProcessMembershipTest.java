package io.pekkoraft.simulated;

import static io.pekkoraft.cluster.MembershipReport.Status.CHANGED;
import static io.pekkoraft.cluster.MembershipReport.Status.NOT_DONE;
import static io.pekkoraft.cluster.MembershipReport.Status.UNCHANGED;
import static io.pekkoraft.cluster.MembershipReport.Status.UNKNOWN;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.pekkoraft.cluster.MembershipReport;
import io.pekkoraft.cluster.MembershipReport.Status;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.cluster.RaftMember;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.structures.Structures;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Tests membership changes that apply to all groups of a process. Three processes run two groups,
 * and process d joins a group when a test starts that group on d.
 */
@ExtendWith(QuietLog.class)
@Tag("slow")
class ProcessMembershipTest {
  private static final Duration LIMIT = Duration.ofSeconds(30);
  private static final List<String> FOUNDERS = List.of("a", "b", "c");
  private static final List<String> GROUPS = List.of("orders", "stock");
  private static final NodeId D = NodeId.of("d");
  private static final String LISTED =
      """
      pekko-raft.node.members = [
        { id = a, host = a, port = 2551 }
        { id = b, host = b, port = 2551 }
        { id = c, host = c, port = 2551 }
      ]
      """;

  private final ApplicationCluster cluster =
      ApplicationTestKit.of(PekkoRaft::get)
          .config("include classpath(\"pekko-raft-application.conf\")\npekko.loglevel = OFF")
          .processes(4)
          .config("a", LISTED)
          .config("b", LISTED)
          .config("c", LISTED)
          .config("d", "pekko-raft.node.join = true")
          .start();

  @BeforeEach
  void startGroups() {
    FOUNDERS.forEach(at -> GROUPS.forEach(group -> start(at, group)));
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  private void start(String at, String group) {
    cluster.on(at, system -> PekkoRaft.get(system).start(group, new Structures()));
  }

  private RaftMember member(String at, String group) {
    return PekkoRaft.get(cluster.system(at)).group(group).orElseThrow();
  }

  private <T> T ask(String at, Function<PekkoRaft, CompletionStage<T>> request) {
    CompletionStage<T> answer = cluster.on(at, system -> request.apply(PekkoRaft.get(system)));
    return cluster.await("an answer", LIMIT, answer);
  }

  private List<Status> change(
      String at, Function<PekkoRaft, CompletionStage<MembershipReport>> how) {
    return statuses(ask(at, how));
  }

  private static List<Status> statuses(MembershipReport report) {
    assertThat(report.groups().keySet()).containsExactlyElementsOf(GROUPS);
    return report.groups().values().stream().map(MembershipReport.GroupResult::status).toList();
  }

  private Configuration members(String group) {
    cluster.elapse(Duration.ofMillis(500));
    return ask("a", raft -> member("a", group).status()).configuration();
  }

  private String leader(String group) {
    cluster.await(
        "a leader",
        LIMIT,
        () -> FOUNDERS.stream().anyMatch(at -> member(at, group).leadership() != null));
    return FOUNDERS.stream().filter(at -> member(at, group).leadership() != null).findFirst().get();
  }

  @Test
  void a_member_is_added_promoted_and_removed_and_each_call_can_be_repeated() {
    assertThat(change("a", raft -> raft.addLearner("d"))).containsExactly(CHANGED, CHANGED);
    assertThat(change("b", raft -> raft.addLearner("d"))).containsExactly(UNCHANGED, UNCHANGED);
    start("d", "orders");
    cluster.elapse(Duration.ofSeconds(3));
    assertThat(members("orders").isVoter(D)).isFalse();

    Duration began = cluster.now();
    MembershipReport partial = ask("a", raft -> raft.promoteMember("d", Duration.ofSeconds(4)));
    assertThat(cluster.now().minus(began)).isLessThanOrEqualTo(Duration.ofSeconds(4));
    assertThat(statuses(partial)).containsExactly(CHANGED, NOT_DONE);
    assertThat(partial.isDone()).isFalse();
    assertThat(partial.toString()).contains("stock: NOT_DONE ('d' has not asked to join");

    start("d", "stock");
    assertThat(change("a", raft -> raft.promoteMember("d", ChronoUnit.FOREVER.getDuration())))
        .containsExactly(UNCHANGED, CHANGED);
    assertThat(change("a", raft -> raft.addLearner("d"))).containsExactly(UNCHANGED, UNCHANGED);
    assertThat(GROUPS).allMatch(group -> members(group).isVoter(D));

    assertThat(change("c", raft -> raft.removeMember("d"))).containsExactly(CHANGED, CHANGED);
    assertThat(change("c", raft -> raft.removeMember("d"))).containsExactly(UNCHANGED, UNCHANGED);
    assertThat(GROUPS).allMatch(group -> members(group).member(D) == null);
    assertThat(change("d", raft -> raft.removeMember("a"))).containsExactly(NOT_DONE, NOT_DONE);
  }

  @Test
  void a_process_removes_itself_even_from_groups_that_it_leads() {
    String leader = leader("orders");
    assertThat(change(leader, raft -> raft.removeMember(leader))).containsExactly(CHANGED, CHANGED);
    assertThat(ask(leader, raft -> raft.removeMember(leader)).isDone()).isTrue();
  }

  @Test
  void a_change_completes_although_the_leader_crashes() {
    String leader = leader("orders");
    String asked = FOUNDERS.stream().filter(at -> !at.equals(leader)).findFirst().get();
    cluster.elapse(Duration.ofSeconds(1));
    CompletionStage<MembershipReport> report =
        cluster.on(asked, system -> PekkoRaft.get(system).removeMember(leader, LIMIT));
    cluster.crash(leader);
    assertThat(statuses(cluster.await("the report", LIMIT, report))).containsOnly(CHANGED);
  }

  @Test
  void an_isolated_process_cannot_confirm_the_removal_of_a_learner_unknown_to_it() {
    GROUPS.forEach(this::leader);
    cluster.isolate("c");
    assertThat(ask("a", raft -> raft.addLearner("d")).isDone()).isTrue();
    assertThat(change("c", raft -> raft.removeMember("d", Duration.ofSeconds(2))))
        .isSubsetOf(NOT_DONE, UNKNOWN);
    cluster.heal();
    assertThat(change("c", raft -> raft.removeMember("d"))).containsExactly(CHANGED, CHANGED);
  }

  @Test
  void a_removal_waits_for_a_crashed_voter_that_the_majority_needs_and_names_it_on_timeout() {
    GROUPS.forEach(this::leader);
    cluster.crash("c");
    cluster.elapse(Duration.ofSeconds(5));
    MembershipReport refused = ask("a", raft -> raft.removeMember("b"));
    assertThat(statuses(refused)).as("%s", refused).containsOnly(NOT_DONE);
    assertThat(refused.toString()).contains("no majority would be left", "[c]");

    CompletionStage<MembershipReport> report =
        cluster.on("a", system -> PekkoRaft.get(system).removeMember("b", LIMIT));
    cluster.elapse(Duration.ofSeconds(3));
    cluster.start("c");
    GROUPS.forEach(group -> start("c", group));
    assertThat(statuses(cluster.await("the report", LIMIT, report))).containsOnly(CHANGED);
  }

  @Test
  void a_learner_that_is_down_is_reported_as_not_caught_up_whatever_the_timeout() {
    assertThat(change("a", raft -> raft.addLearner("d"))).containsOnly(CHANGED);
    GROUPS.forEach(group -> start("d", group));
    cluster.elapse(Duration.ofSeconds(3));
    cluster.crash("d");
    cluster.elapse(Duration.ofSeconds(3));
    for (int millis : new int[] {4_950, 4_975, 5_000, 5_025, 10_000}) {
      MembershipReport report =
          ask("a", raft -> raft.promoteMember("d", Duration.ofMillis(millis)));
      assertThat(statuses(report)).as("%d ms: %s", millis, report).containsOnly(NOT_DONE);
      assertThat(report.toString()).contains("have not caught up");
    }
  }

  @Test
  void one_voter_remains_in_each_group_when_all_processes_remove_themselves_at_the_same_time() {
    GROUPS.forEach(this::leader);
    Map<String, CompletionStage<MembershipReport>> reports = new TreeMap<>();
    for (String at : FOUNDERS) {
      reports.put(at, cluster.on(at, system -> PekkoRaft.get(system).removeMember(at)));
    }
    Map<String, String> stays = new TreeMap<>();
    reports.forEach((at, report) ->
        cluster
            .await("a report", LIMIT, report)
            .groups()
            .forEach((group, result) -> {
              if (!result.isDone()) {
                assertThat(result.reason()).contains("at least one voter");
                assertThat(stays.put(group, at)).isNull();
              }
            }));
    assertThat(stays).containsOnlyKeys(GROUPS);
    stays.forEach((group, at) ->
        assertThat(ask(at, raft -> member(at, group).status()).configuration().describe())
            .isEqualTo(at));
  }

  @Test
  void a_change_is_reported_as_not_done_in_groups_that_are_stopped_or_not_started() {
    assertThat(ask("d", raft -> raft.removeMember("a")).isDone()).as("without groups").isFalse();
    assertThatIllegalArgumentException().isThrownBy(() -> ask("a", raft -> raft.addLearner("")));
    assertThat(change("a", raft -> raft.addLearner("d"))).containsOnly(CHANGED);
    cluster.crash("a");
    cluster.start("a");
    start("a", "orders");
    MembershipReport report = ask("a", raft -> raft.removeMember("d"));
    assertThat(statuses(report)).containsExactly(CHANGED, NOT_DONE);
    assertThat(report.toString()).contains("has not started it");

    ask("b", raft -> member("b", "stock").stop(LIMIT));
    assertThat(change("b", raft -> raft.removeMember("d"))).containsExactly(UNCHANGED, NOT_DONE);
  }

  @Test
  void the_example_in_the_manual_replaces_a_member() {
    GROUPS.forEach(group -> start("d", group));
    CompletionStage<MembershipReport> report = cluster.on("a", ProcessMembershipTest::replace);
    assertThat(cluster.await("the report", LIMIT, report).isDone()).isTrue();
    assertThat(members("stock").members())
        .extracting(member -> member.id().value())
        .containsExactlyInAnyOrder("a", "b", "d");
  }

  private static CompletionStage<MembershipReport> replace(ActorSystem<?> system) {
    // docs: begin replace
    PekkoRaft raft = PekkoRaft.get(system);
    CompletionStage<MembershipReport> replaced =
        raft.promoteMember("d", Duration.ofMinutes(5))
            .thenCompose(
                report -> report.isDone() ? raft.removeMember("c") : completedFuture(report));
    // docs: end
    return replaced;
  }
}
