package io.pekkoraft.journal.entities;

import static io.pekkoraft.journal.entities.EntitiesOnRocksDbTest.PATIENT;
import static io.pekkoraft.journal.entities.EntitiesOnRocksDbTest.await;
import static io.pekkoraft.journal.entities.EntitiesOnRocksDbTest.ready;
import static io.pekkoraft.journal.entities.MigrationTest.jdbc;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pekkoraft.cluster.Systems;
import io.pekkoraft.journal.JournalMigration;
import io.pekkoraft.journal.client.JournalClient;
import io.pekkoraft.journal.client.JournalClients;
import io.pekkoraft.journal.group.JournalGroup;
import io.pekkoraft.journal.protocol.MigrationLock.Mode;
import io.pekkoraft.journal.protocol.MigrationOperation.ChangeLock;
import java.nio.file.Path;
import java.util.List;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * An import locks and unlocks the partitions one by one, so it can fail while only some of them are
 * locked.
 */
@Tag("slow")
class PartitionedImportTest {
  @Test
  void neither_an_interrupted_unlock_nor_a_rejected_import_leaves_a_partition_locked(
      @TempDir Path directory) throws Exception {
    try (Systems systems = new Systems(directory, "a")) {
      String settings =
          PATIENT + "pekko-raft.journal.partitions = 2\n" + new JdbcDatabase().config();
      ActorSystem<?> system = ready(systems.start("a", settings));
      List<JournalClient> application = JournalGroup.of(system).clients().all();
      try (JournalClients interrupted = JournalGroup.of(system).separateClients()) {
        await(interrupted.all().get(0).migrate(new ChangeLock(0, Mode.IMPORT, "other")));
        await(interrupted.all().get(1).migrate(new ChangeLock(0, Mode.IMPORT, "other")));
        await(interrupted.all().get(0).migrate(new ChangeLock(1, Mode.OPEN, "")));
      }

      JournalMigration.unlock(system);
      assertThat(await(application.get(1).open("used"))).isZero();

      assertThatThrownBy(jdbc(system)::importAll).hasMessageContaining("has been used");
      assertThat(await(application.get(0).open("unused"))).isZero();
    }
  }
}
