package io.pekkoraft.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.bootstrap.local.RaftTool;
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
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * {@code raft health}, {@code remove} and {@code replace} in an application with several groups.
 */
@Tag("slow")
class AllGroupsToolTest {
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final String COORDINATION = "pekko-raft.coordination.start = at-once\n";
  private static final String JOINS = "pekko-raft.node.join = true\n";

  @TempDir Path temp;

  private final Map<String, ActorSystem<Void>> running = new HashMap<>();
  private Systems systems;

  private record Said(int code, String text) {}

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
    assertThat(raft("add", "d").text()).contains("--group coordination").endsWith("d votes\n");
    Said early = raft("replace", "c", "d", "--wait", "5");
    assertThat(early.text()).contains("coordination: d has not asked to join");
    assertThat(early.code()).isEqualTo(1);
    assertThat(raft("members", "--group", "counter").text()).contains("\nc ");

    d.session();
    assertDone("groups: counter, coordination\nc is no member any more\n", "replace", "c", "d");
    systems.kill("c");
    assertDone("d is no member any more\n", "remove", "d", "--group", "counter");
    assertDone("\"groups\":[\"coordination\"]", "remove", "d", "--json");
    assertThat(raft("remove", "d").text()).contains("d is no member of any of the groups");
    systems.kill("d");
    awaitHealth("2 of 2 groups are healthy");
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
    Said said = raft("health", "--json");
    assertThat(said.text())
        .contains("\"groups\":{\"coordination\":{", ",\"counter\":{")
        .endsWith("\"writable\":false}\n");
    assertThat(said.code()).isEqualTo(1);
    assertThat(raft("health", "--group", "counter").code()).isZero();
  }

  @Test
  void a_storage_node_has_to_be_retired_and_partitions_elsewhere_count() {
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

    // The process that is asked lacks one of the partitions of d, and has all of its own.
    for (String command : List.of("remove d", "replace a b", "remove a")) {
      String[] words = command.split(" ", -1);
      Said early = raft(words);
      assertThat(early.text()).contains(words[1] + " still stores the partitions [jou", "retire");
      assertThat(early.code()).isEqualTo(1);
    }
    assertThat(raft("members", "--group", "journal-placement").text()).contains("\na ", "\nd ");

    journal.retire("d", PATIENCE).toCompletableFuture().join();
    awaitSettled(journal, 4);
    assertDone("groups: journal-placement\nd is no member any more\n", "remove", "d");
  }

  @Test
  void with_join_a_placed_journal_is_formed_and_a_dead_node_is_retired_and_removed() {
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
    journal.retire("d", PATIENCE).toCompletableFuture().join();
    awaitSettled(journal, 4);
    assertDone("d is no member any more\n", "remove", "d");
    awaitHealth("6 of 6 groups are healthy");
  }

  @Test
  void with_join_the_asked_process_removes_itself_from_all_groups() {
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

  /** It takes Pekko's warnings to find a system by its port. */
  private PekkoRaft start(String id, String settings) {
    ActorSystem<Void> system = systems.start(id, settings + "pekko.loglevel = WARNING");
    running.put(id, system);
    return PekkoRaft.get(system);
  }

  private Said raft(String... words) {
    List<String> arguments = new ArrayList<>(List.of("--member", "127.0.0.1:" + systems.port("a")));
    arguments.addAll(List.of(words));
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    int code = RaftTool.run(out, arguments.toArray(String[]::new));
    return new Said(code, out.toString(UTF_8));
  }

  private void assertDone(String text, String... words) {
    Said said = raft(words);
    assertThat(said.text()).contains(text);
    assertThat(said.code()).as(said.text()).isZero();
  }

  private void awaitHealth(String text) {
    Waiting.until(
        Waiting.await(text).atMost(PATIENCE),
        () -> raft("health").text().contains(text),
        () -> raft("health"));
  }
}
