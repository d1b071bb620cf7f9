package io.pekkoraft.journal.entities;

import static io.pekkoraft.journal.entities.SimulatedEntities.KIT;
import static io.pekkoraft.journal.entities.SimulatedEntities.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.journal.RaftReadJournal;
import io.pekkoraft.simulated.Backup;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.persistence.typed.javadsl.RetentionCriteria;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The journal is restored just after an entity on the client-only node b has loaded its snapshot.
 * The entity then finishes its recovery from the restored group, which has different events for its
 * persistence id.
 */
@Tag("slow")
class RecoveryAcrossRestoreTest {
  private static final String MEMBERS =
      "pekko-raft.node.members = [{ id = a, host = a, port = 2551 }]\n";
  private static final ApplicationTestKit WITH_CLIENT =
      KIT.processes(2)
          .config("a", MEMBERS)
          .config("b", MEMBERS + "pekko-raft.node { id = \"\", data-dir = \"\" }");
  private static final RetentionCriteria RETENTION = RetentionCriteria.snapshotEvery(1, 2);

  @TempDir Path files;

  @Test
  void no_event_is_overwritten_if_the_restore_happens_during_snapshot_deserialization() {
    String loads = "pekko.actor.default-blocking-io-dispatcher";
    ApplicationTestKit kit =
        WITH_CLIENT.config("pekko-raft.journal.snapshots.load-dispatcher = " + loads);
    try (SimulatedEntities entities = SimulatedEntities.start(kit)) {
      ApplicationCluster cluster = entities.cluster();
      Backup empty = entities.backUp("a", files);
      saveSnapshot(entities);
      cluster.machine("b").hang(loads::equals);
      Diary old = cluster.on("b", system -> new Diary(system, "1", RETENTION));
      cluster.elapse(Duration.ofMillis(500)); // the snapshot arrives
      beginOtherHistory(entities, empty);
      readOnClient(entities);
      cluster.machine("b").hangNoMore();

      assertKeepsConfirmedEvent(entities, old);
    }
  }

  @Test
  void without_fencing_no_event_is_overwritten_if_the_restore_follows_the_snapshot_load() {
    ApplicationTestKit kit = WITH_CLIENT.config("pekko-raft.journal.fence-by-recovery = off");
    try (SimulatedEntities entities = SimulatedEntities.start(kit)) {
      ApplicationCluster cluster = entities.cluster();
      Backup empty = entities.backUp("a", files);
      saveSnapshot(entities);
      Diary old = cluster.on("b", system -> new Diary(system, "1", RETENTION));
      cluster.await("the snapshot is loaded", LIMIT, old::hasLoadedSnapshot);
      cluster.isolate("b");
      beginOtherHistory(entities, empty);
      cluster.heal();

      assertKeepsConfirmedEvent(entities, old);
    }
  }

  private static void saveSnapshot(SimulatedEntities entities) {
    ApplicationCluster cluster = entities.cluster();
    entities.await(cluster.on("a", system -> new Diary(system, "1", RETENTION)).append("lost"));
    readOnClient(entities);
    cluster.elapse(Duration.ofSeconds(1)); // time for the snapshot
  }

  private static void readOnClient(SimulatedEntities entities) {
    ApplicationCluster cluster = entities.cluster();
    entities.await(
        cluster.on(
            "b",
            system -> RaftReadJournal.get(system).currentLastSequenceNumberByPersistenceId("x")));
  }

  private static void beginOtherHistory(SimulatedEntities entities, Backup empty) {
    entities.restore(empty, "a");
    entities.await(entities.diary("a", "1").append("confirmed"));
  }

  private static void assertKeepsConfirmedEvent(SimulatedEntities entities, Diary old) {
    CompletableFuture<String> written = old.append(" more");
    entities.cluster().await("the write ends", LIMIT, () -> written.isDone() || old.isStopped());
    entities.cluster().elapse(Duration.ofSeconds(1)); // time for a snapshot
    assertThat(entities.await(entities.diary("a", "1").read())).isEqualTo("confirmed");
  }
}
