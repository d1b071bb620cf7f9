package io.pekkoraft.journal.entities;

import static io.pekkoraft.journal.entities.SimulatedEntities.KIT;
import static io.pekkoraft.journal.entities.SimulatedEntities.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.journal.RaftReadJournal;
import io.pekkoraft.simulated.Backup;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * An entity keeps running on the client-only node b while a restore discards its last write. A new
 * instance on node a then stores a different write with the same sequence number.
 */
@Tag("slow")
class OutlivedRestoreTest {
  private static final String MEMBERS =
      "pekko-raft.node.members = [{ id = a, host = a, port = 2551 }]\n";
  private static final ApplicationTestKit WITH_CLIENT =
      KIT.processes(2)
          .config("a", MEMBERS)
          .config("b", MEMBERS + "pekko-raft.node { id = \"\", data-dir = \"\" }");

  @TempDir Path files;

  @Test
  void a_stale_durable_state_entity_does_not_overwrite_a_confirmed_update() {
    try (SimulatedEntities entities = SimulatedEntities.start(WITH_CLIENT)) {
      Backup empty = entities.backUp("a", files);
      Note old = entities.note("b", "1");
      entities.await(old.append("lost"));
      restore(entities, empty);
      entities.await(entities.note("a", "1").append("confirmed"));

      CompletableFuture<String> written = old.append(" more");
      entities.cluster().await("the write ends", LIMIT, () -> written.isDone() || old.isStopped());
      assertThat(entities.await(entities.note("a", "1").read())).isEqualTo("confirmed");
      assertThat(entities.await(entities.note("b", "1").append(" again")))
          .isEqualTo("confirmed again");
    }
  }

  @Test
  void a_stale_event_sourced_entity_stores_no_event() {
    assertStoresNoEvent(WITH_CLIENT);
  }

  @Test
  void a_stale_entity_stores_no_event_even_with_fence_by_recovery_off() {
    assertStoresNoEvent(WITH_CLIENT.config("pekko-raft.journal.fence-by-recovery = off"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"on", "off"})
  void a_stale_entity_stores_no_event_after_a_new_instance_has_recovered_on_the_same_node(
      String fence) {
    ApplicationTestKit kit = WITH_CLIENT.config("pekko-raft.journal.fence-by-recovery = " + fence);
    try (SimulatedEntities entities = SimulatedEntities.start(kit)) {
      Backup empty = entities.backUp("a", files);
      Diary old = entities.diary("b", "1");
      entities.await(old.append("lost"));
      restore(entities, empty);
      Diary fresh = entities.diary("b", "1");
      entities.await(fresh.append("confirmed"));

      CompletableFuture<String> written = old.append(" more");
      entities.cluster().await("the write ends", LIMIT, () -> written.isDone() || old.isStopped());

      assertThat(written).isNotDone();
      assertThat(entities.await(fresh.append(" again"))).isEqualTo("confirmed again");
    }
  }

  @Test
  void a_restore_stops_the_sharded_entities_that_use_the_journal() {
    try (SimulatedEntities entities = SimulatedEntities.start(WITH_CLIENT)) {
      Backup empty = entities.backUp("a", files);
      entities.await(entities.note("b", "1").append("lost"));
      entities.await(entities.diary("b", "1").append("lost"));
      List<String> stopped =
          StandInEntities.start(entities.cluster(), "b", "Note", "Diary", "Cache");

      restore(entities, empty);

      assertThat(stopped).containsExactlyInAnyOrder("Note", "Diary");
    }
  }

  private void assertStoresNoEvent(ApplicationTestKit kit) {
    try (SimulatedEntities entities = SimulatedEntities.start(kit)) {
      Backup empty = entities.backUp("a", files);
      Diary old = entities.diary("b", "1");
      entities.await(old.append("lost"));
      restore(entities, empty);
      entities.await(entities.diary("a", "1").append("confirmed"));

      CompletableFuture<String> written = old.append(" more");
      entities.cluster().await("the write ends", LIMIT, () -> written.isDone() || old.isStopped());
      assertThat(entities.await(entities.diary("a", "1").read())).isEqualTo("confirmed");
      assertThat(entities.await(entities.diary("b", "1").append(" again")))
          .isEqualTo("confirmed again");
    }
  }

  /** Restores the backup, and lets node b detect the restore through an unrelated read. */
  private static void restore(SimulatedEntities entities, Backup backup) {
    ApplicationCluster cluster = entities.cluster();
    entities.restore(backup, "a");
    entities.await(
        cluster.on(
            "b",
            system -> RaftReadJournal.get(system).currentLastSequenceNumberByPersistenceId("x")));
  }
}
