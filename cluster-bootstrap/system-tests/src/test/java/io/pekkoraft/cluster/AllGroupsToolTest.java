package io.pekkoraft.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.admin.health.Surveyor;
import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.cli.Tools;
import io.pekkoraft.cli.admin.JsonFields;
import io.pekkoraft.journal.JournalPlacement;
import io.pekkoraft.journal.RaftJournal;
import io.pekkoraft.testing.Waiting;
import java.io.ByteArrayOutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the {@code raft} command against an application with several groups. */
@Tag("slow")
class AllGroupsToolTest {
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final String COORDINATION = "pekko-raft.coordination.start = at-once\n";
  private static final String JOINS = "pekko-raft.node.join = true\n";

  @TempDir Path temp;

  private final Map<String, ActorSystem<Void>> running = new HashMap<>();
  private Systems systems;

  private record Result(int code, String text) {}

  @BeforeEach
  void takePorts() {
    systems = new Systems(temp, "a", "b", "c", "d");
  }

  @AfterEach
  void end() {
    systems.close();
  }

  @Test
  void a_member_is_replaced_and_removed_in_the_coordination_group_too() {
    for (String id : List.of("a", "b", "c")) {
      start(id, COORDINATION + systems.members("a", "b", "c")).start("counter", new Counter());
    }
    awaitHealth("Healthy. 2 of 2 groups are healthy: counter, coordination.");

    PekkoRaft d = start("d", JOINS);
    d.start("counter", new Counter());
    assertDone("d has not joined them: coordination\n", "add", "d");
    Result partly = raft("replace", "c", "d", "--wait", "3", "--json");
    assertThat(partly.text()).contains("\"done\":\"partly\"", "It is done in [counter]");
    assertThat(partly.code()).isEqualTo(1);
    assertThat(raft("why", "d").text()).contains("group counter:").doesNotContain("group coord");
    assertThat(raft("why", "nobody").code()).isEqualTo(2);
    Result early = raft("replace", "c", "d", "--wait", "5");
    assertThat(early.text()).contains("coordination: d has not asked to join");
    assertThat(early.code()).isEqualTo(1);
    assertThat(raft("members", "--group", "counter").text()).contains("\nc ");

    d.session();
    assertDone("d votes\n", "add", "d", "--group", "coordination");
    assertDone("groups: counter, coordination\nd votes\n", "add", "d");
    assertDone("groups: counter, coordination\nb leads\n", "transfer", "b");
    assertDone("\"leaders\":{\"coordination\":", "transfer", "--json");
    assertThat(
            JsonFields.parse(raft("members", "--json").text())
                .objects("members", member -> member.text("id")))
        .containsExactly("a", "b", "c", "d");
    assertDone("groups: counter, coordination\nc is no member any more\n", "replace", "c", "d");
    systems.kill("c");
    assertDone("d is no member any more\n", "remove", "d", "--group", "counter");
    assertDone("\"groups\":[\"coordination\"]", "remove", "d", "--json");
    assertThat(raft("remove", "d").text()).contains("d is no member of any of the groups");
    systems.kill("d");
    awaitHealth("2 of 2 groups are healthy");
  }

  @Test
  void the_tool_and_the_status_page_find_a_member_at_its_new_address() {
    RaftGroup first = start("a", systems.members("a")).start("counter", new Counter());
    start("b", JOINS + systems.members("a", "b")).start("counter", new Counter());
    Systems.awaitVoter(first, "b"); // The log now contains b's old address.
    systems.kill("a");
    systems.kill("b");
    systems.move("b");
    RaftGroup a = start("a", systems.members("a", "b")).start("counter", new Counter());
    RaftGroup b = start("b", systems.members("a", "b")).start("counter", new Counter());
    a.whenReady(PATIENCE).toCompletableFuture().join();
    b.whenReady(PATIENCE).toCompletableFuture().join();

    assertDone("127.0.0.1:" + systems.port("b"), "members");
    assertDone("b leads", "transfer", "b");
    awaitHealth("Healthy");
    Surveyor page = new Surveyor(Objects.requireNonNull(running.get("a")));
    Systems.await(
        "the status page gets answers from both members",
        () -> page.survey(a).toCompletableFuture().join().answers().size() == 2);
  }

  @Test
  void health_fails_if_only_the_coordination_group_has_no_majority() {
    for (String id : List.of("a", "b")) {
      start(id, COORDINATION + systems.members("a", "b")).start("counter", new Counter());
    }
    awaitHealth("2 of 2 groups are healthy");
    assertDone("b is no member any more", "remove", "b", "--group", "counter");
    systems.kill("b");

    awaitHealth("1 of 2 groups is failing: coordination.");
    Result result = raft("health", "--json");
    assertThat(result.text())
        .contains("\"groups\":{\"coordination\":{", ",\"counter\":{")
        .endsWith("\"writable\":false}\n");
    assertThat(result.code()).isEqualTo(1);
    assertThat(raft("health", "--group", "counter").code()).isZero();
    Result status = raft("status", "--check", "--json");
    assertThat(status.text()).contains("\"writable\":false},\"leader\":\"a\"");
    assertThat(status.code()).isEqualTo(1);
  }

  @Test
  void the_add_command_covers_all_groups_except_those_formed_on_selected_nodes() {
    PekkoRaft a = start("a", systems.members("a"));
    a.start("order", new Counter());
    a.start("order-placement", new Counter());
    a.start(RaftGroupSetup.of("tenant", new Counter()).formedOn(List.of("a")));
    awaitHealth("3 of 3 groups are healthy");

    assertDone(
        "d has not joined them: tenant\ngroups: order, order-placement\n", "add", "d", "--learner");
  }

  @ParameterizedTest
  @ValueSource(strings = {"remove c", "replace c b"})
  void a_member_is_removed_from_a_group_even_if_the_contacted_node_does_not_run_it(String command) {
    List<RaftMember> tenant = new ArrayList<>();
    for (String id : List.of("a", "b", "c")) {
      PekkoRaft raft = start(id, COORDINATION + systems.members("a", "b", "c"));
      raft.start("counter", new Counter());
      if (!id.equals("a")) {
        tenant.add(
            raft.start(RaftGroupSetup.of("tenant", new Counter()).formedOn(List.of("b", "c"))));
      }
    }
    tenant.forEach(member -> member.whenReady(PATIENCE).toCompletableFuture().join());
    awaitHealth("2 of 2 groups are healthy");

    assertDone(
        "groups: tenant, counter, coordination\nc is no member any more\n", command.split(" ", -1));
    systems.kill("c");
    Waiting.await("b leads alone").until(() -> tenant.get(0).leadership() != null);
  }

  @Test
  void the_add_command_waits_until_the_new_node_has_joined_each_group_that_it_runs() {
    String founders = COORDINATION + systems.members("a", "b");
    RaftMember counter = start("a", founders).start(counterOn("counter", "a"));
    start("b", founders);
    awaitHealth("2 of 2 groups are healthy");
    systems.kill("b");
    awaitHealth("1 of 2 groups is failing: coordination.");
    start("d", JOINS + COORDINATION + systems.members("a", "b", "d"))
        .start("counter", new Counter());
    Systems.awaitVoter(counter, "d");

    Result early = raft("add", "d", "--wait", "3");
    assertThat(early.text()).contains("coordination: d has not asked to join");
    assertThat(early.code()).isEqualTo(1);

    start("b", founders);
    assertDone("groups: counter, coordination\nd votes\n", "add", "d");
  }

  @Test
  void the_remove_command_covers_groups_of_other_nodes_even_if_the_contacted_node_has_one_group() {
    RaftMember own = start("a", "").start(counterOn("counter", "a"));
    List<RaftMember> members = new ArrayList<>(List.of(own));
    for (String id : List.of("b", "c", "d")) {
      members.add(start(id, "").start(counterOn("tenant", "b", "c", "d")));
    }
    members.forEach(member -> member.whenReady(PATIENCE).toCompletableFuture().join());
    assertThat(raft("add", "c", "--learner")).isEqualTo(new Result(0, "c will learn\n"));
    systems.kill("c");

    Result result = raft("remove", "c");
    assertThat(result.text())
        .contains(systems.port("c") + "], so groups that run only there are left out")
        .endsWith("groups: tenant, counter\nc is no member any more\n");
    assertThat(result.code()).isZero();
  }

  @Test
  void the_remove_command_reports_stored_groups_that_no_process_runs() {
    PekkoRaft before = start("a", systems.members("a"));
    for (String group : List.of("counter", "tenant")) {
      before.start(group, new Counter()).whenReady(PATIENCE).toCompletableFuture().join();
    }
    assertThat(before.addLearner("d").toCompletableFuture().join().isDone()).isTrue();
    systems.kill("a");
    start("a", systems.members("a")).start("counter", new Counter());

    assertDone("no reachable process runs [tenant], so d stays", "remove", "d");
  }

  @Test
  void the_remove_command_does_not_affect_another_application_at_the_address_of_a_listed_member() {
    RaftMember own = start("a", systems.members("a", "b")).start(counterOn("counter", "a"));
    PekkoRaft other = start("b", systems.members("b"));
    for (RaftMember member :
        List.of(own, other.start("counter", new Counter()), other.start("tenant", new Counter()))) {
      member.whenReady(PATIENCE).toCompletableFuture().join();
    }
    assertThat(other.addLearner("d").toCompletableFuture().join().isDone()).isTrue();
    assertDone("d will learn", "add", "d", "--learner");

    assertThat(raft("remove", "d")).isEqualTo(new Result(0, "d is no member any more\n"));
  }

  @Test
  void a_process_without_the_journal_can_remove_a_storage_node_but_cannot_demote_it_to_a_learner() {
    systems = new Systems(temp, "a", "b", "c", "d", "e");
    String placed =
        """
        include classpath("pekko-raft-journal.conf")
        pekko-raft.journal { partitions = 2, replicas = 3 }
        """
            + COORDINATION
            + systems.members("b", "c", "d", "e");
    List.of("b", "c", "d", "e").forEach(id -> start(id, placed));
    RaftJournal journal = RaftJournal.get(systems.running("b"));
    journal.whenReady(PATIENCE).toCompletableFuture().join();
    start("a", JOINS + COORDINATION);
    assertDone("a votes", "add", "a", "--group", "coordination");

    assertDone("groups: journal-placement, coordination\nd is no member any more\n", "remove", "d");
    assertThat(journal.placement(PATIENCE).toCompletableFuture().join().replicas().values())
        .containsOnly(List.of("b", "c", "e"));
    assertLearnerIsRefused("add", "c", "--learner");
  }

  private void assertLearnerIsRefused(String... words) {
    Result result = raft(words);
    assertThat(result.text()).contains("not done: ", "pekko-raft.node.learner = true");
    assertThat(result.code()).isEqualTo(1);
  }

  private static RaftGroupSetup counterOn(String group, String... ids) {
    return RaftGroupSetup.of(group, new Counter()).formedOn(List.of(ids));
  }

  @Test
  void a_dead_member_is_shown_in_each_of_many_groups() {
    for (String id : List.of("a", "b")) {
      PekkoRaft raft = start(id, systems.members("a", "b"));
      IntStream.range(0, 22).forEach(n -> raft.start("g" + n, new Counter()));
    }
    awaitHealth("22 of 22 groups are healthy");
    systems.kill("b");

    assertThat(raft("status").text().lines()).filteredOn("b  does not answer"::equals).hasSize(22);
  }

  @ParameterizedTest
  @ValueSource(strings = {"all", "3"})
  void a_journal_survives_the_loss_of_a_second_node_after_the_first_was_replaced(String replicas) {
    String settings =
        """
        include classpath("pekko-raft-journal.conf")
        pekko-raft.journal { partitions = 4, replicas = %s }
        """
                .formatted(replicas)
            + JOINS
            + COORDINATION;
    List.of("a", "b", "c").forEach(id -> start(id, settings + systems.members("a", "b", "c")));
    assertDone("formed: ", "init", "--yes");
    start("d", settings + systems.members("a", "b", "d"));

    assertDone("c is no member any more\n", "replace", "c", "d");
    systems.kill("c");
    systems.kill("b");

    awaitHealth(
        replicas.equals("all") ? "5 of 5 groups are degraded" : "6 of 6 groups are degraded");
    assertThat(raft("members").text())
        .contains("group journal-3-of-4:", "group coordination:")
        .doesNotContain("\nc ");
  }

  @Test
  void a_storage_node_is_drained_before_its_removal_and_commands_reach_partitions_on_other_nodes() {
    String placed =
        """
        include classpath("pekko-raft-journal.conf")
        pekko-raft.journal { partitions = 4, replicas = 3 }
        """;
    List.of("a", "b", "c", "d").forEach(id -> start(id, placed));
    RaftJournal journal = RaftJournal.get(Objects.requireNonNull(running.get("a")));
    journal.whenReady(PATIENCE).toCompletableFuture().join();
    awaitSettled(journal, 3);
    awaitHealth("5 of 5 groups are healthy");

    // The tool contacts node a, which stores only three of the four partitions.
    for (int n = 0; n < 4; n++) {
      assertDone("leads", "members", "--group", "journal-" + n + "-of-4");
    }

    assertLearnerIsRefused("add", "d", "--learner");
    assertLearnerIsRefused("replace", "c", "d", "--learner");

    // One of d's replicas can only move to c, so d cannot be drained while c is down.
    systems.kill("c");
    Result early = raft("remove", "d", "--wait", "3");
    assertThat(early.text()).contains("partly done: d still stores [jou", "repeat");
    assertThat(early.code()).isEqualTo(1);
    assertThat(raft("members", "--group", "journal-placement").text()).contains("\nd ");
    Result tooFew = raft("remove", "a");
    assertThat(tooFew.text()).contains("not done: 'a' cannot be retired");
    assertThat(tooFew.code()).isEqualTo(1);

    start("c", placed);
    assertDone("groups: journal-placement\nd votes\n", "add", "d");
    assertDone("groups: journal-placement\na is no member any more\n", "remove", "a");
    assertThat(
            RaftJournal.get(systems.running("b"))
                .placement(PATIENCE)
                .toCompletableFuture()
                .join()
                .replicas()
                .values())
        .containsOnly(List.of("b", "c", "d"));
  }

  @Test
  void in_join_mode_init_forms_a_journal_and_remove_retires_a_dead_storage_node() {
    String placed =
        """
        include classpath("pekko-raft-journal.conf")
        pekko-raft.journal { partitions = 4, replicas = 3 }
        """;
    List.of("a", "b", "c", "d").forEach(id -> start(id, placed + JOINS + COORDINATION));
    assertDone("formed: coordination, journal-placement", "init", "--yes");
    RaftJournal journal = RaftJournal.get(Objects.requireNonNull(running.get("a")));
    journal.whenReady(PATIENCE).toCompletableFuture().join();
    awaitSettled(journal, 3);
    assertDone("nothing to form", "init", "--yes");

    systems.kill("d");

    assertDone("d is no member any more\n", "remove", "d");
    awaitHealth("6 of 6 groups are healthy");
  }

  @Test
  void in_join_mode_the_contacted_node_can_remove_itself_from_all_groups() {
    for (String id : List.of("a", "b", "c", "d")) {
      start(id, JOINS + COORDINATION).start("counter", new Counter());
    }
    assertDone("formed: coordination, counter", "init", "--yes");
    awaitHealth("2 of 2 groups are healthy");

    assertDone("groups: counter, coordination\na is no member any more\n", "remove", "a");
  }

  private static void awaitSettled(RaftJournal journal, int ownPartitions) {
    Supplier<JournalPlacement> placement =
        () -> journal.placement(PATIENCE).toCompletableFuture().join();
    Waiting.until(
        "a stores " + ownPartitions + " partitions",
        () -> journal.members().size() == ownPartitions && placement.get().isSettled(),
        placement);
  }

  /**
   * Starts a node at log level WARNING. Given only a port, the tool can find out the name of an
   * actor system only if that system logs warnings.
   */
  private PekkoRaft start(String id, String settings) {
    ActorSystem<Void> system = systems.start(id, settings + "pekko.loglevel = WARNING");
    running.put(id, system);
    return PekkoRaft.get(system);
  }

  private Result raft(String... words) {
    List<String> arguments = new ArrayList<>(List.of("--member", "127.0.0.1:" + systems.port("a")));
    arguments.addAll(List.of(words));
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    int code = Tools.raft(out, arguments.toArray(String[]::new));
    return new Result(code, out.toString(UTF_8));
  }

  private void assertDone(String text, String... words) {
    Result result = raft(words);
    assertThat(result.text()).contains(text);
    assertThat(result.code()).as(result.text()).isZero();
  }

  private void awaitHealth(String text) {
    Waiting.until(
        Waiting.await(text).atMost(PATIENCE),
        () -> raft("health").text().contains(text),
        () -> raft("health"));
  }
}
