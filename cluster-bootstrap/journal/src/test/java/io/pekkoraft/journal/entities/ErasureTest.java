package io.pekkoraft.journal.entities;

import static io.pekkoraft.journal.entities.SimulatedEntities.KIT;
import static io.pekkoraft.journal.entities.SimulatedEntities.LIMIT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.journal.FirstVersion;
import io.pekkoraft.journal.Warnings;
import io.pekkoraft.journal.admin.Erasure;
import io.pekkoraft.journal.admin.JournalAdmin;
import io.pekkoraft.journal.admin.NodeStorage;
import io.pekkoraft.journal.client.JournalClient;
import io.pekkoraft.journal.group.JournalGroup;
import io.pekkoraft.journal.protocol.EntitySnapshot;
import io.pekkoraft.journal.protocol.SerializedValue;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.persistence.typed.javadsl.RetentionCriteria;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Erases entities, and then searches the simulated disks for their data. */
@ExtendWith(QuietLog.class)
@Tag("slow")
class ErasureTest {
  private static final String SECRET = "a secret of the customer";

  @TempDir Path directory;

  private static <T> CompletionStage<T> begin(
      ApplicationCluster cluster, String at, Function<JournalAdmin, CompletionStage<T>> request) {
    cluster.names().stream()
        .filter(cluster::isRunning)
        .forEach(node -> cluster.on(node, JournalAdmin::get));
    return cluster.on(at, system -> request.apply(JournalAdmin.get(system)));
  }

  private static CompletionStage<Erasure> erase(
      ApplicationCluster cluster, String at, String... ids) {
    return begin(cluster, at, admin -> admin.erase(List.of(ids), LIMIT));
  }

  private List<String> nodesWithSecret(ApplicationCluster cluster) throws IOException {
    List<String> nodes = new ArrayList<>();
    for (String node : cluster.names()) {
      Path copy = Files.createTempDirectory(directory, node);
      cluster.machine(node).disk().copy().writeTo(copy);
      if (!DataFileSearch.find(copy, SECRET).isEmpty()) {
        nodes.add(node);
      }
    }
    return nodes;
  }

  @Test
  void an_erasure_is_logged_without_its_ids() throws ClassNotFoundException {
    try (SimulatedEntities entities = SimulatedEntities.start(KIT.processes(1))) {
      entities.await(entities.diary("a", "alice").append(SECRET));
      Runnable erasure = () -> entities.await(erase(entities.cluster(), "a", "Diary|alice"));

      assertThat(
              Warnings.withInfo(Class.forName("io.pekkoraft.journal.operator.EraseRun"), erasure))
          .contains("The erasure of 1 ids in [journal] is complete")
          .noneMatch(line -> line.contains("alice"));
    }
  }

  @Test
  void erasure_works_in_a_full_journal_and_running_entities_cannot_write_their_state_back()
      throws IOException {
    try (SimulatedEntities entities = SimulatedEntities.start(KIT)) {
      ApplicationCluster cluster = entities.cluster();
      Diary diary =
          cluster.on("a", system -> new Diary(system, "1", RetentionCriteria.snapshotEvery(1, 2)));
      Note note = entities.note("a", "1");
      entities.await(diary.append(SECRET));
      entities.await(note.append(SECRET));
      cluster.names().forEach(node -> cluster.machine(node).disk().setUsable(1L << 30));
      cluster.elapse(Duration.ofSeconds(3));
      assertThat(nodesWithSecret(cluster)).hasSize(3);
      assertThat(entities.await(begin(cluster, "a", JournalAdmin::storage)).nodes())
          .extracting(NodeStorage::roomBytes)
          .containsExactly(0L, 0L, 0L);

      Erasure erasure = entities.await(erase(cluster, "a", "Diary|1", "Note|1", "Dairy|1"));
      assertThat(erasure.unfinished()).isEmpty();
      assertThat(erasure.unknownIds()).containsExactly("Dairy|1");
      assertThat(nodesWithSecret(cluster)).isEmpty();

      cluster.names().forEach(node -> cluster.machine(node).disk().heal());
      cluster.elapse(Duration.ofSeconds(3));
      var unused = List.of(diary.append("late"), note.append("late"));
      cluster.await("both stop", LIMIT, () -> diary.isStopped() && note.isStopped());
      assertThat(entities.await(entities.diary("a", "1").append("new"))).isEqualTo("new");
      assertThat(entities.await(entities.note("a", "1").append("new"))).isEqualTo("new");
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 300, 2000})
  void an_erasure_is_incomplete_if_the_leader_crashes_and_a_retry_completes_it(int afterMillis)
      throws IOException {
    try (SimulatedEntities entities = SimulatedEntities.start(KIT)) {
      ApplicationCluster cluster = entities.cluster();
      entities.await(entities.diary("a", "1").append(SECRET));
      String leader = entities.leader();
      String other = leader.equals("a") ? "b" : "a";
      CompletionStage<Erasure> first = erase(cluster, other, "Diary|1");
      cluster.elapse(Duration.ofMillis(afterMillis));
      cluster.crash(leader);
      assertThat(entities.await(first).isComplete()).isFalse();
      assertThat(entities.await(first).unfinished())
          .anyMatch(text -> text.startsWith("Node " + leader));
      assertThat(entities.await(begin(cluster, other, JournalAdmin::storage)).silentNodes())
          .containsExactly(leader);

      cluster.start(leader);
      entities.awaitReady(leader);
      assertThat(entities.await(erase(cluster, other, "Diary|1")).unfinished()).isEmpty();
      assertThat(nodesWithSecret(cluster)).isEmpty();
    }
  }

  @Tag("sweep")
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
  void under_random_faults_a_complete_erasure_removes_all_its_data_and_harms_no_other_entity(
      long seed) throws IOException {
    try (SimulatedEntities entities = SimulatedEntities.start(KIT.seed(seed))) {
      ApplicationCluster cluster = entities.cluster();
      entities.await(entities.diary("a", "1").append(SECRET));
      entities.await(entities.diary("b", "kept").append("kept"));
      CompletableFuture<Boolean> isComplete =
          erase(cluster, "a", "Diary|1")
              .handle((erasure, failure) -> failure == null && erasure.isComplete())
              .toCompletableFuture();
      cluster.elapse(Duration.ofMillis(seed * 350));
      cluster.faults(Duration.ofSeconds(8));
      cluster.names().forEach(entities::awaitReady);
      if (!isComplete.getNow(false)) {
        assertThat(entities.await(erase(cluster, "b", "Diary|1")).unfinished()).isEmpty();
      }

      assertThat(nodesWithSecret(cluster)).isEmpty();
      for (String node : cluster.names()) {
        assertThat(entities.await(entities.diary(node, "kept").read())).isEqualTo("kept");
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"Diary|1", "Diary|without events"})
  void a_partly_saved_snapshot_is_erased_and_a_second_erasure_does_not_report_the_id_as_unknown(
      String id) throws IOException {
    try (SimulatedEntities entities = SimulatedEntities.start(KIT.processes(1))) {
      ApplicationCluster cluster = entities.cluster();
      entities.await(entities.diary("a", "1").append("first"));
      entities.await(
          cluster.on("a", system -> InterruptedSnapshot.leave(entities.member("a"), id, SECRET)));
      assertThat(nodesWithSecret(cluster)).containsExactly("a");

      for (int attempt = 0; attempt < 2; attempt++) {
        Erasure erasure = entities.await(erase(cluster, "a", id, "Dairy|1"));
        assertThat(erasure.unfinished()).isEmpty();
        assertThat(erasure.unknownIds()).containsExactly("Dairy|1");
        assertThat(nodesWithSecret(cluster)).isEmpty();
      }
    }
  }

  @Test
  void ids_whose_events_are_in_another_journal_can_save_snapshots_after_an_erasure()
      throws IOException {
    try (SimulatedEntities entities = SimulatedEntities.start(KIT.processes(1))) {
      saveSecretSnapshot(entities, "Diary|1");
      assertThat(entities.await(erase(entities.cluster(), "a", "Diary|1", "Diary|2")).unknownIds())
          .containsExactly("Diary|2");
      assertThat(nodesWithSecret(entities.cluster())).isEmpty();

      saveSecretSnapshot(entities, "Diary|2");
      saveSecretSnapshot(entities, "Diary|1");
    }
  }

  private static void saveSecretSnapshot(SimulatedEntities entities, String id) {
    ApplicationCluster cluster = entities.cluster();
    JournalClient client = cluster.on("a", system -> JournalGroup.of(system).clients().of(id));
    var snapshot =
        new EntitySnapshot(1, 1, new SerializedValue(4, "", SECRET.getBytes(UTF_8)), null);
    entities.await(
        cluster.on("a", system -> client.saveSnapshot(id, snapshot).thenApply(saved -> true)));
  }

  @Test
  void an_erasure_is_incomplete_if_the_entity_writes_again_meanwhile() {
    try (SimulatedEntities entities = SimulatedEntities.start(KIT)) {
      entities.await(entities.diary("a", "1").append(SECRET));
      CompletionStage<Erasure> erasure = erase(entities.cluster(), "a", "Diary|1");
      entities.cluster().elapse(Duration.ofSeconds(1));
      entities.await(entities.diary("b", "1").append("new"));
      assertThat(entities.await(erasure).unfinished())
          .singleElement()
          .asString()
          .contains("written again");
    }
  }

  @Test
  void the_log_of_a_node_is_cleaned_even_after_its_partition_has_moved_away() throws IOException {
    try (PlacedJournal journal = new PlacedJournal(2)) {
      journal.entities.await(journal.entities.diary("a", "1").append(SECRET));
      journal.add("d");
      journal.retire("a");
      journal.settle();
      assertThat(nodesWithSecret(journal.cluster)).containsExactly("a", "b", "c", "d");

      assertThat(
              journal
                  .entities
                  .await(erase(journal.cluster, PlacedJournal.CLIENT, "Diary|1"))
                  .unfinished())
          .isEmpty();
      assertThat(nodesWithSecret(journal.cluster)).isEmpty();
      assertThat(
              journal
                  .entities
                  .await(begin(journal.cluster, PlacedJournal.CLIENT, JournalAdmin::storage))
                  .partitions())
          .hasSize(2)
          .allSatisfy(it -> assertThat(it.members()).containsExactlyInAnyOrder("b", "c", "d"));
    }
  }

  @Test
  void in_version_1_events_can_be_listed_but_other_admin_requests_are_refused() {
    try (SimulatedEntities entities = SimulatedEntities.start(KIT)) {
      ApplicationCluster cluster = entities.cluster();
      cluster
          .network()
          .rewrite((flight, message) -> FirstVersion.offeredBy(message, group -> true));
      entities.await(entities.diary("a", "1").append(SECRET));
      List<Function<JournalAdmin, CompletionStage<?>>> requests =
          List.of(
              admin -> admin.erase(List.of("Diary|1"), LIMIT),
              admin -> admin.pause("p", "k"),
              admin -> admin.ids("", "", 1),
              JournalAdmin::sizes,
              JournalAdmin::projections);
      for (var request : requests) {
        String failure =
            entities.await(
                begin(
                    cluster,
                    "a",
                    admin ->
                        request.apply(admin).handle((done, thrown) -> String.valueOf(thrown))));
        assertThat(failure).contains("needs version 2 of the journal");
      }
      assertThat(
              entities.await(begin(cluster, "a", admin -> admin.events("Diary|1", 1, 9))).items())
          .hasSize(1);
    }
  }

  @Test
  void an_erasure_started_on_a_witness_also_removes_data_written_while_a_full_member_was_down()
      throws IOException {
    String members =
        """
        pekko-raft.node.members = [
          { id = a, host = a, port = 2551, witness = true }
          { id = b, host = b, port = 2551 }
          { id = c, host = c, port = 2551 }
        ]
        """;
    try (SimulatedEntities entities =
        SimulatedEntities.start(
            KIT.config("a", members).config("b", members).config("c", members))) {
      ApplicationCluster cluster = entities.cluster();
      cluster.names().forEach(entities::awaitReady);
      String follower = entities.leader().equals("b") ? "c" : "b";
      cluster.crash(follower);
      entities.await(entities.diary("a", "1").append(SECRET));
      cluster.start(follower);
      entities.awaitReady(follower);

      assertThat(entities.await(erase(cluster, "a", "Diary|1")).unfinished()).isEmpty();
      assertThat(nodesWithSecret(cluster)).isEmpty();
    }
  }

  @Test
  void a_node_that_has_joined_and_retired_is_cleaned_too() throws IOException {
    try (PlacedJournal journal = new PlacedJournal(2)) {
      journal.add("d");
      journal.settle();
      journal.append("a", SECRET);
      journal.retire("d");
      journal.settle();
      assertThat(nodesWithSecret(journal.cluster)).contains("d");

      String[] ids = {
        "Diary|" + SteadyDiaries.idIn(0, 2, "shared"), "Diary|" + SteadyDiaries.idIn(1, 2, "shared")
      };
      assertThat(journal.entities.await(erase(journal.cluster, "a", ids)).unfinished()).isEmpty();
      assertThat(nodesWithSecret(journal.cluster)).isEmpty();
    }
  }

  @Test
  void the_result_lists_the_data_that_cannot_be_erased_by_id() {
    try (SimulatedEntities entities = SimulatedEntities.start(KIT.processes(1))) {
      entities.await(entities.diary("a", "1").append(SECRET));
      assertThat(entities.await(erase(entities.cluster(), "a", "Diary|1")).remains())
          .anyMatch(text -> text.contains("Tags of events"));
    }
  }
}
