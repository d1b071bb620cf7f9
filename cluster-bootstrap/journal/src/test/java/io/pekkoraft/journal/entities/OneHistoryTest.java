package io.pekkoraft.journal.entities;

import static io.pekkoraft.journal.entities.SimulatedEntities.KIT;
import static io.pekkoraft.journal.entities.SimulatedEntities.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.simulated.Backup;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import io.pekkoraft.testkit.fullstack.Disk;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The client-only node d must refuse a journal whose history differs from that of the journal it
 * used before.
 */
@Tag("slow")
class OneHistoryTest {
  private static final List<String> MEMBERS = List.of("a", "b", "c");
  private static final String LISTED =
      """
      pekko-raft.node.members = [
        { id = a, host = a, port = 2551 }
        { id = b, host = b, port = 2551 }
        { id = c, host = c, port = 2551 }
      ]
      """;
  private static final ApplicationTestKit WITH_CLIENT =
      KIT.processes(4)
          .config("a", LISTED)
          .config("b", LISTED)
          .config("c", LISTED)
          .config("d", LISTED + "pekko-raft.node { id = \"\", data-dir = \"\" }");

  private final SimulatedEntities entities = SimulatedEntities.start(WITH_CLIENT);
  private final ApplicationCluster cluster = entities.cluster();

  @AfterEach
  void stop() {
    entities.close();
  }

  @Test
  void the_client_does_not_return_to_the_journal_that_a_restore_has_replaced(@TempDir Path files) {
    entities.await(entities.diary("d", "1").append("old"));
    Backup backup = entities.backUp("a", files);
    List.of("b", "c", "d").forEach(cluster::crash);
    entities.restore(backup, "a");
    cluster.start("d");
    entities.await(entities.diary("d", "1").append(" new"));

    cluster.crash("a");
    List.of("b", "c").forEach(cluster::start);
    entities.leader();

    assertIsRefusedBecause("a recovery or restore has replaced");
    cluster.start("a");
    assertThat(entities.await(entities.diary("d", "1").append("!"))).isEqualTo("old new!");
  }

  @Test
  void the_client_refuses_the_new_journal_if_the_members_restart_on_empty_disks() {
    entities.await(entities.diary("d", "1").append("old"));
    MEMBERS.forEach(cluster::crash);
    List<Disk.Copy> volumes =
        MEMBERS.stream().map(id -> cluster.machine(id).disk().copy()).toList();
    MEMBERS.forEach(id -> cluster.machine(id).disk().wipe());
    MEMBERS.forEach(cluster::start);
    entities.leader();

    assertIsRefusedBecause("was formed separately");
    MEMBERS.forEach(cluster::crash);
    MEMBERS.forEach(id -> cluster.machine(id).disk().putBack(volumes.get(MEMBERS.indexOf(id))));
    MEMBERS.forEach(cluster::start);
    assertThat(entities.await(entities.diary("d", "1").append("!"))).isEqualTo("old!");
  }

  private void assertIsRefusedBecause(String reason) {
    cluster.elapse(Duration.ofSeconds(3));
    Diary diary = entities.diary("d", "1");
    CompletableFuture<String> written = diary.append(" between");
    cluster.await("the entity ends", LIMIT, () -> diary.isStopped() || written.isDone());
    assertThat(written).isNotDone();
    assertThat(entities.await(cluster.on("d", system -> PekkoRaft.get(system).health())).reason())
        .contains(reason);
  }
}
