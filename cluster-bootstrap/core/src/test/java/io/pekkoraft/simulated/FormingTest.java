package io.pekkoraft.simulated;

import static io.pekkoraft.cluster.OperatedGroup.JOIN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pekkoraft.api.RaftHealth;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.cluster.DistantGroup;
import io.pekkoraft.cluster.OperatedGroup;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.cluster.RaftGroupSetup;
import io.pekkoraft.cluster.formation.MembersReply;
import io.pekkoraft.cluster.formation.Statement;
import io.pekkoraft.log.GroupIdentity;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.NodeCommand.Envelope;
import io.pekkoraft.replicated.Replicated;
import io.pekkoraft.replicated.ReplicatedValue;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests when the founders a, b and c may form a group. The processes d and e join later. */
@ExtendWith(QuietLog.class)
@Tag("slow")
class FormingTest {
  private static final Duration LIMIT = Duration.ofSeconds(20);
  private static final List<String> FOUNDERS = List.of("a", "b", "c");
  private static final ReplicatedValue<Long, Long> SUM =
      Replicated.of("sum", 0L, Long.class, Long::sum);

  private final OperatedGroup group = new OperatedGroup(5, "");
  private final ApplicationCluster cluster = group.cluster;

  @AfterEach
  void close() {
    group.close();
  }

  private <T> CompletableFuture<T> begin(String at, Function<PekkoRaft, CompletionStage<T>> call) {
    return cluster.on(at, system -> call.apply(PekkoRaft.get(system))).toCompletableFuture();
  }

  private <T> T ask(String at, Function<PekkoRaft, CompletionStage<T>> call) {
    return cluster.await("an answer", LIMIT.plusSeconds(1), begin(at, call));
  }

  private String failureOf(String at, Function<PekkoRaft, CompletionStage<?>> call) {
    Throwable failure = ask(at, raft -> call.apply(raft).handle((done, thrown) -> thrown));
    assertThat(failure).hasCauseInstanceOf(TimeoutException.class);
    return String.valueOf(failure.getMessage());
  }

  private void startFounders(String settings) {
    FOUNDERS.forEach(id -> group.start(id, settings + group.listing("a", "b", "c")));
  }

  private GroupIdentity grow() {
    for (String id : List.of("d", "e")) {
      group.start(id, JOIN + group.listing("a", id));
      group.awaitVoter(id);
    }
    group.write("d");
    return group.status("d").group();
  }

  private void wipeFounders() {
    FOUNDERS.forEach(cluster::crash);
    FOUNDERS.forEach(group::restartOnEmptyDisk);
  }

  private void assertThatAllWait(List<String> ids) {
    group.elapse(12);
    for (String id : ids) {
      assertThat(group.status(id).group().incarnation()).as("the epoch at " + id).isZero();
      RaftHealth health = ask(id, PekkoRaft::health);
      assertThat(health.alive()).isTrue();
      assertThat(health.ready()).isFalse();
      assertThat(health.reason())
          .contains(
              "raft init --member " + id + ":2551", "volumes are mounted", "restore a backup");
    }
  }

  @Test
  void founders_set_to_join_form_all_groups_on_one_call_and_do_not_form_them_again_when_wiped() {
    startFounders(JOIN + "pekko-raft.coordination.start = at-once\n");
    assertThatAllWait(FOUNDERS);

    assertThat(this.<List<String>>ask("b", raft -> raft.form(LIMIT)))
        .containsExactly("coordination", "counter");
    group.write("c");
    assertThat(group.members("a")).isEqualTo("a, b, c");
    assertThat(this.<List<String>>ask("a", raft -> raft.form(LIMIT))).isEmpty();

    GroupIdentity formed = group.status("a").group();
    group.restartOnEmptyDisk("a");
    group.awaitVoter("a");
    assertThat(group.status("a").group()).isEqualTo(formed);

    wipeFounders();
    assertThatAllWait(FOUNDERS);
  }

  @Test
  void a_founder_that_lists_only_itself_and_is_set_to_join_forms_no_second_group() {
    group.start("a", JOIN + group.listing("a"));
    ask("a", raft -> raft.form(LIMIT));
    GroupIdentity formed = grow();

    List.of("d", "e").forEach(cluster::crash);
    group.restartOnEmptyDisk("a");
    assertThatAllWait(List.of("a"));

    List.of("d", "e").forEach(cluster::start);
    group.awaitVoter("a");
    assertThat(group.status("a").group()).isEqualTo(formed);
  }

  @Test
  void no_group_is_formed_while_a_founder_is_missing() {
    startFounders(JOIN);
    cluster.crash("c");
    assertThat(failureOf("a", raft -> raft.form(Duration.ofSeconds(5))))
        .contains("'c' at", "does not answer");

    cluster.start("c");
    assertThatAllWait(FOUNDERS);
  }

  @Test
  void a_group_that_one_founder_still_runs_is_not_formed_again() {
    startFounders(JOIN);
    ask("a", raft -> raft.form(LIMIT));
    group.write("a");
    GroupIdentity formed = group.status("a").group();
    List.of("b", "c").forEach(cluster::crash);
    List.of("b", "c").forEach(group::restartOnEmptyDisk);

    assertThat(this.<List<String>>ask("b", raft -> raft.form(LIMIT))).isEmpty();
    group.elapse(5);
    assertThat(FOUNDERS).allMatch(id -> group.status(id).group().equals(formed));
  }

  @Test
  void calling_form_creates_no_second_group_if_the_wiped_founders_can_reach_the_first_group() {
    startFounders(JOIN);
    ask("a", raft -> raft.form(LIMIT));
    GroupIdentity formed = grow();
    wipeFounders();

    ask("a", raft -> raft.form(LIMIT));
    group.elapse(5);
    assertThat(FOUNDERS).allMatch(id -> group.status(id).group().equals(formed));
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, 3, 4, 5, 6, 7})
  void the_group_forms_even_if_a_founder_restarts_at_any_step_of_the_formation(int messages) {
    startFounders(JOIN);
    group.elapse(2);
    AtomicInteger sent = new AtomicInteger();
    cluster
        .network()
        .onSend(flight -> sent.addAndGet(flight.message() instanceof Statement ? 1 : 0));
    CompletableFuture<List<String>> formed = begin("c", raft -> raft.form(LIMIT));
    cluster.await("the messages", LIMIT, () -> sent.get() > 3 * messages);

    group.restart(messages % 2 == 0 ? "a" : "b");

    assertThat(cluster.await("the group", LIMIT, formed)).containsExactly("counter");
    FOUNDERS.forEach(group::awaitVoter);
  }

  @Test
  void a_group_that_is_created_at_run_time_is_formed_once_on_the_named_processes() {
    group.form("a", "b", "c");
    grow();
    List<String> founders = List.of("a", "d", "e");
    Runnable startAll =
        () ->
            founders.forEach(id ->
                cluster.on(
                    id, system -> PekkoRaft.get(system).start(SUM, RaftGroupSetup::joining)));
    assertThat(failureOf("b", raft -> raft.form("sum", founders, Duration.ofSeconds(2))))
        .contains("'a' has not started this group");

    startAll.run();
    assertThat(this.<List<String>>ask("a", raft -> raft.form(LIMIT))).isEmpty();
    ask("b", raft -> raft.form("sum", founders, LIMIT));
    ask("d", raft -> raft.form("sum", founders, LIMIT));
    assertThat(this.<Long>ask("c", raft -> raft.connect(SUM).ask(1L))).isEqualTo(1);
    RaftStatus status = ask("e", raft -> raft.group("sum").orElseThrow().status());
    assertThat(status.configuration().describe()).isEqualTo("a, d, e");

    founders.forEach(cluster::crash);
    founders.forEach(group::restartOnEmptyDisk);
    startAll.run();
    group.elapse(5);
    assertThat(ask("a", raft -> raft.group("sum").orElseThrow().status()).reason())
        .contains("has not found it", "PekkoRaft.form");
  }

  @Test
  void founders_that_cannot_form_the_group_are_reported() {
    startFounders(JOIN);
    group.start("c", JOIN + "pekko-raft.node.learner = true\n" + group.listing("a", "b", "c"));
    Duration brief = Duration.ofSeconds(2);

    assertThat(failureOf("a", raft -> raft.form(brief))).contains("'c' cannot form this group");
    assertThat(failureOf("a", raft -> raft.form("counter", List.of("a", "x"), brief)))
        .contains("the address of 'x' is not known");
    assertThat(failureOf("a", raft -> raft.form(Duration.ZERO))).contains("not formed in time");
    assertThatThrownBy(() -> begin("a", raft -> raft.form("counter", List.of(), brief)))
        .hasMessageContaining("at least one");
    assertThatThrownBy(() -> begin("a", raft -> raft.form("coordination", FOUNDERS, brief)))
        .hasMessageContaining("raft init");
    ask("a", raft -> raft.form("counter", List.of("a", "b"), ChronoUnit.FOREVER.getDuration()));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void founders_on_empty_disks_find_their_group_on_processes_that_they_do_not_list(boolean join) {
    group.form("a", "b", "c");
    GroupIdentity formed = grow();
    group.change(
        "d",
        all ->
            all.withLearner(Objects.requireNonNull(all.member(NodeId.of("b"))))
                .withLearner(Objects.requireNonNull(all.member(NodeId.of("c")))));
    FOUNDERS.forEach(cluster::crash);
    FOUNDERS.forEach(id -> cluster.machine(id).disk().wipe());
    group.write("d");

    startFounders(join ? JOIN : "");

    group.awaitVoter("a");
    assertThat(FOUNDERS).allMatch(id -> group.status(id).group().equals(formed));
    assertThat(group.failures).isEmpty();
  }

  @Test
  void removed_and_wiped_founders_form_no_second_group_while_connected_to_the_first() {
    group.form("a", "b", "c");
    grow();
    group.lead("d", "a", "b", "c", "e");
    group.change(
        "d", all -> all.without(NodeId.of("a")).without(NodeId.of("b")).without(NodeId.of("c")));
    wipeFounders();
    cluster.on("d", system -> DistantGroup.at(system, "other", "pekko://application@a:2551"));
    group.elapse(5);

    assertThat(FOUNDERS).allMatch(id -> group.status(id).group().incarnation() == 0);
    assertThat(group.failures).anyMatch(why -> why.contains("'a' is not a member of it"));
  }

  @ParameterizedTest
  @ValueSource(ints = {600, 750, 900})
  void founders_wait_for_the_reply_of_a_process_that_connects_late(int afterMillis) {
    group.form("a", "b", "c");
    grow();
    group.lead("d", "a", "b", "c", "e");
    group.change(
        "d", all -> all.without(NodeId.of("a")).without(NodeId.of("b")).without(NodeId.of("c")));
    cluster.network().delay(it -> it.message() instanceof MembersReply, Duration.ofMillis(400));
    wipeFounders();
    cluster.elapse(Duration.ofMillis(afterMillis));
    cluster.on("d", system -> DistantGroup.at(system, "other", "pekko://application@a:2551"));
    group.elapse(5);

    assertThat(FOUNDERS).allMatch(id -> group.status(id).group().incarnation() == 0);
  }

  @Test
  void founders_do_not_mistake_another_cluster_with_the_same_names_and_ids_for_their_own_group() {
    group.start("d", "pekko-raft.node.id = a\n" + group.listing("a@d", "b@e"));
    group.start("e", "pekko-raft.node.id = b\n" + group.listing("a@d", "b@e"));
    group.write("d");

    startFounders("");
    FOUNDERS.forEach(id ->
        cluster.on(id, system -> DistantGroup.at(system, "counter", "pekko://application@d:2551")));

    group.write("a");
    assertThat(group.status("a").group()).isNotEqualTo(group.status("d").group());
    assertThat(group.members("d")).isEqualTo("a, b");
  }

  /**
   * The group cannot go on, because the only founder that still has its log cannot know whether the
   * other two founders committed any entries without it.
   */
  @Test
  void a_new_group_reports_the_loss_of_most_logs_and_can_be_formed_again() {
    startFounders(JOIN);
    cluster.network().hold(flight -> flight.message() instanceof Envelope);
    ask("a", raft -> raft.form(LIMIT));
    group.elapse(1);
    List.of("b", "c").forEach(group::restartWithoutLog);
    cluster.network().holdNothing();
    cluster.network().dropHeld();
    group.elapse(10);
    assertThat(group.status("a").leader()).isNull();
    assertThat(group.status("b").reason()).contains("most voters have lost their data", "recover");

    wipeFounders();
    ask("a", raft -> raft.form(LIMIT));
    group.write("a");
  }
}
