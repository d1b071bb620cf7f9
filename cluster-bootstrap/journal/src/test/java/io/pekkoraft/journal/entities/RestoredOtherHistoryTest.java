package io.pekkoraft.journal.entities;

import static io.pekkoraft.journal.entities.SimulatedEntities.KIT;
import static io.pekkoraft.journal.entities.SimulatedEntities.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.journal.RaftReadJournal;
import io.pekkoraft.simulated.Backup;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.persistence.typed.javadsl.RetentionCriteria;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The journal is restored twice while an entity's node b, which has no member, keeps running. After
 * the restore of an empty backup, the entity writes an event with sequence number 1. The second
 * restore uses a later backup, which has a different event with that sequence number.
 */
@Tag("slow")
class RestoredOtherHistoryTest {
  private static final String MEMBERS =
      "pekko-raft.node.members = [{ id = a, host = a, port = 2551 }]\n";
  private static final ApplicationTestKit WITH_CLIENT =
      KIT.processes(2)
          .config("a", MEMBERS)
          .config("b", MEMBERS + "pekko-raft.node { id = \"\", data-dir = \"\" }");

  @Test
  void an_entity_from_before_the_restore_does_not_replace_the_restored_history(@TempDir Path files)
      throws IOException {
    try (SimulatedEntities entities = SimulatedEntities.start(WITH_CLIENT)) {
      ApplicationCluster cluster = entities.cluster();
      Backup empty = entities.backUp("a", Files.createDirectory(files.resolve("empty")));
      entities.await(entities.diary("b", "1").append("confirmed"));
      Backup later = entities.backUp("a", files);

      restore(entities, empty);
      RetentionCriteria retention =
          RetentionCriteria.snapshotEvery(2, 1).withDeleteEventsOnSnapshot();
      Diary old = cluster.on("b", system -> new Diary(system, "1", retention));
      assertThat(entities.await(old.append("lost"))).isEqualTo("lost");

      restore(entities, later);

      CompletableFuture<String> written = old.append(" more");
      cluster.await("the write ends", LIMIT, () -> written.isDone() || old.isStopped());
      cluster.elapse(LIMIT); // time for a snapshot
      assertThat(entities.await(entities.diary("a", "1").read())).isEqualTo("confirmed");
    }
  }

  /** Restores the backup, and lets node b detect the new epoch through an unrelated read. */
  private static void restore(SimulatedEntities entities, Backup backup) {
    ApplicationCluster cluster = entities.cluster();
    entities.restore(backup, "a");
    entities.await(
        cluster.on(
            "b",
            system -> RaftReadJournal.get(system).currentLastSequenceNumberByPersistenceId("x")));
  }
}
