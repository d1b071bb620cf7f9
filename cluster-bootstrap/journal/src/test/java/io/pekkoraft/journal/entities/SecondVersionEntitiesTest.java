package io.pekkoraft.journal.entities;

import static io.pekkoraft.journal.entities.SimulatedEntities.KIT;
import static io.pekkoraft.journal.entities.SimulatedEntities.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.journal.JournalVersions;
import io.pekkoraft.journal.RaftJournal;
import io.pekkoraft.journal.client.JournalClient;
import io.pekkoraft.journal.client.JournalRequestException.Reason;
import io.pekkoraft.journal.group.JournalGroup;
import io.pekkoraft.journal.protocol.PartitionCondition;
import io.pekkoraft.journal.protocol.SerializedValue;
import io.pekkoraft.simulated.Backup;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Entities in version 2 of the journal, beside low disks and restores. */
@ExtendWith(QuietLog.class)
class SecondVersionEntitiesTest {
  private static ClassicEntity recover(ApplicationCluster cluster, String node, String... notes) {
    ClassicEntity entity = cluster.on(node, ClassicEntity::new);
    entity.expect(cluster, notes);
    return entity;
  }

  private static JournalClient client(ApplicationCluster cluster, String node) {
    return JournalGroup.of(cluster.system(node)).clients().all().get(0);
  }

  @Test
  void one_low_disk_refuses_no_write_when_version_2_comes_into_force() {
    try (SimulatedEntities entities = SimulatedEntities.start(KIT)) {
      ApplicationCluster cluster = entities.cluster();
      cluster.machine("b").disk().setUsable(1L << 30);
      entities.awaitReady("a");
      JournalClient client = client(cluster, "a");
      SerializedValue value = new SerializedValue(4, "", new byte[1]);
      for (int i = 0; i < 150; i++) {
        String id = "Note|" + i;
        var unused = cluster.on("a", system -> client.upsertState(id, 1, value, ""));
        cluster.elapse(Duration.ofMillis(20));
      }

      assertThat(client.failures(Reason.FULL)).isZero();
    }
  }

  @Test
  void the_removal_of_deleted_events_goes_on_after_a_restore(@TempDir Path directory) {
    try (SimulatedEntities entities = SimulatedEntities.start(KIT)) {
      ApplicationCluster cluster = entities.cluster();
      JournalVersions.awaitSecond(cluster);
      String leader = entities.leader();
      ClassicEntity entity = recover(cluster, leader, "recovered");
      for (int part = 0; part < 6; part++) {
        entity.run(actor -> actor.persistAll(Collections.nCopies(3_333, "x"), stored -> {}));
      }
      entity.run(actor -> actor.write("last"));
      entity.expect(cluster, "stored 19999");
      entity.run(actor -> actor.deleteMessages(Long.MAX_VALUE));
      entity.expect(cluster, "deleted");
      assertThat(entities.await(client(cluster, leader).condition()).items())
          .allMatch(PartitionCondition::isRemoving);
      Backup backup = entities.backUp(leader, directory);
      cluster.others(leader).forEach(cluster::crash);
      entities.restore(backup, leader);

      entities.await(cluster.on(leader, system -> RaftJournal.get(system).purge(LIMIT)));
    }
  }
}
