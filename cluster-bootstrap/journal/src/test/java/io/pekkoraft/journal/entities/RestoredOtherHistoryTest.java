package io.pekkoraft.journal.entities;

import static io.pekkoraft.journal.entities.SimulatedEntities.KIT;
import static io.pekkoraft.journal.entities.SimulatedEntities.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.cluster.BackedUpGroups;
import io.pekkoraft.journal.RaftReadJournal;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import io.pekkoraft.testkit.fullstack.Disk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.persistence.typed.javadsl.RetentionCriteria;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The member loses its disk and forms an empty group, in which an entity on node b starts again.
 * Then the backup is restored, which has another event with the same number. Node b has no member,
 * and keeps running.
 */
class RestoredOtherHistoryTest {
  private static final Instant TIME_OF_DAY = Instant.parse("2026-01-01T00:01:00Z");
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
      Disk disk = cluster.machine("a").disk();
      Path backup = files.resolve("backup");
      entities.await(entities.diary("b", "1").append("confirmed"));
      entities.await(cluster.on("a", system -> entities.member("a").backup(backup, LIMIT)));

      cluster.crash("a");
      disk.wipe();
      startMember(entities);
      RetentionCriteria retention =
          RetentionCriteria.snapshotEvery(2, 1).withDeleteEventsOnSnapshot();
      Diary old = cluster.on("b", system -> new Diary(system, "1", retention));
      assertThat(entities.await(old.append("lost"))).isEqualTo("lost");

      cluster.crash("a");
      Path restored = Files.createDirectory(files.resolve("restored"));
      BackedUpGroups.of(List.of(backup), unusable -> {})
          .restore(
              NodeId.of("a"),
              "",
              restored.resolve("data"),
              false,
              new Random(1)::nextLong,
              TIME_OF_DAY);
      disk.putBack(Disk.Copy.readFrom(restored));
      startMember(entities);

      CompletableFuture<String> written = old.append(" more");
      cluster.await("the write ends", LIMIT, () -> written.isDone() || old.isStopped());
      cluster.elapse(LIMIT); // time for a snapshot
      assertThat(entities.await(entities.diary("a", "1").read())).isEqualTo("confirmed");
    }
  }

  /** Node b notices the new epoch by an unrelated read. */
  private static void startMember(SimulatedEntities entities) {
    ApplicationCluster cluster = entities.cluster();
    cluster.start("a");
    entities.awaitReady("a");
    entities.await(
        cluster.on(
            "b",
            system -> RaftReadJournal.get(system).currentLastSequenceNumberByPersistenceId("x")));
  }
}
