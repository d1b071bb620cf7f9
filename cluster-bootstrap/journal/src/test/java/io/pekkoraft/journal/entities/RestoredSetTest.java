package io.pekkoraft.journal.entities;

import static io.pekkoraft.journal.entities.BackupTestSupport.FOUR;
import static io.pekkoraft.journal.entities.BackupTestSupport.GROUPS;
import static io.pekkoraft.journal.entities.BackupTestSupport.member;
import static io.pekkoraft.journal.entities.SimulatedEntities.KIT;
import static io.pekkoraft.journal.entities.SimulatedEntities.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pekkoraft.cluster.BackedUpGroups;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.cluster.backup.BackupSet;
import io.pekkoraft.journal.client.JournalClient;
import io.pekkoraft.journal.group.JournalGroup;
import io.pekkoraft.journal.protocol.MigrationLock;
import io.pekkoraft.journal.protocol.MigrationOperation;
import io.pekkoraft.persistence.snapshot.IncomingBackup;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests which backup set a restore chooses, and which warnings and errors the restore gives. A set
 * is a directory with one backup of each group.
 */
@ExtendWith(QuietLog.class)
@Tag("slow")
class RestoredSetTest {
  @TempDir Path backups;
  @TempDir Path work;

  @Test
  void a_restore_uses_one_intact_set_and_never_silently_picks_an_abandoned_history()
      throws IOException {
    try (SimulatedEntities entities = SimulatedEntities.start(FOUR)) {
      ApplicationCluster cluster = entities.cluster();
      OfflineTools tools = new OfflineTools(cluster, work);
      entities.awaitReady("a");
      BackupSet good = tools.set("a", backups);
      BackupSet wrong = tools.set("a", backups);
      cluster.names().forEach(cluster::crash);
      tools.restore("a", good.directory());
      cluster.start("a");
      entities.awaitReady("a");
      BackupSet right = tools.set("a", backups);
      assertThat(BackedUpGroups.of(List.of(backups), Assertions::fail).describe())
          .allMatch(line -> line.contains(right.directory().toString()));

      // These backup files belong to no set, like the scheduled backups of release 0.3.0.
      Path single = Files.createDirectory(work.resolve("single"));
      List<Path> files = new ArrayList<>();
      for (String group : GROUPS) {
        files.add(BackupSet.file(single, group));
        IncomingBackup.copy(
            BackupSet.file((group.equals(GROUPS.get(0)) ? right : wrong).directory(), group),
            BackupSet.file(single, group));
      }
      assertThatThrownBy(() -> BackedUpGroups.of(List.of(single), why -> {}))
          .hasMessageContaining("from before and after a restore");
      assertThat(BackedUpGroups.of(files, why -> {}).describe())
          .last()
          .asString()
          .contains("warning", "from before and after a restore");

      Files.delete(BackupSet.file(right.directory(), GROUPS.get(1)));
      List<String> passedOver = new ArrayList<>();
      assertThatThrownBy(() -> BackedUpGroups.of(List.of(backups), passedOver::add))
          .hasMessageContaining("different histories");
      assertThat(passedOver).singleElement().asString().contains("is not intact", GROUPS.get(1));

      Files.delete(right.directory().resolve(BackupSet.MANIFEST));
      assertThatThrownBy(() -> BackedUpGroups.of(List.of(right.directory()), why -> {}))
          .hasMessageContaining("never finished");
      Files.copy(
          BackupSet.file(right.directory(), "coordination"),
          BackupSet.file(wrong.directory(), "coordination"),
          StandardCopyOption.REPLACE_EXISTING);
      assertThat(BackedUpGroups.of(List.of(backups), passedOver::add).describe())
          .allMatch(line -> line.contains(good.directory().toString()));
      assertThat(passedOver).last().asString().contains("does not belong to this set");
    }
  }

  @Test
  void a_newer_set_with_fewer_writes_is_used_only_if_the_two_backup_runs_overlapped()
      throws IOException {
    try (SimulatedEntities entities = SimulatedEntities.start(KIT)) {
      OfflineTools tools = new OfflineTools(entities.cluster(), work);
      entities.awaitReady("a");
      BackupSet fewer = tools.set("a", backups);
      entities.await(entities.diary("a", "1").append("x"));
      BackupSet more = tools.set("a", backups);
      Path last = Files.move(fewer.directory(), backups.resolve("set-000003-20260101T000000Z"));

      assertThat(BackedUpGroups.of(List.of(backups), Assertions::fail).describe())
          .anyMatch(line -> line.startsWith("group ") && line.contains(last.toString()))
          .filteredOn(line -> line.startsWith("warning: " + more.directory() + " has later writes"))
          .hasSize(1);

      new BackupSet(last, more.time().plus(Duration.ofHours(1)), true, fewer.groups(), List.of())
          .writeManifest();
      assertThatThrownBy(() -> BackedUpGroups.of(List.of(backups), Assertions::fail))
          .hasMessageContaining("has later writes");
    }
  }

  @Test
  void a_journal_restored_from_a_backup_taken_during_an_import_is_not_ready() throws IOException {
    try (SimulatedEntities entities = SimulatedEntities.start(KIT)) {
      ApplicationCluster cluster = entities.cluster();
      entities.awaitReady("a");
      JournalClient client = JournalGroup.of(cluster.system("a")).clients().all().get(0);
      var lock = new MigrationOperation.ChangeLock(0, MigrationLock.Mode.IMPORT, "jdbc");
      entities.await(cluster.on("a", system -> client.migrate(lock)));
      Path file = backups.resolve("journal.backup");
      entities.await(cluster.on("a", system -> member(system, "journal").backup(file, LIMIT)));
      cluster.names().forEach(cluster::crash);
      new OfflineTools(cluster, work).restore("a", file);
      cluster.start("a");
      cluster.elapse(Duration.ofSeconds(15)); // node a first waits for b and c to answer

      var health = entities.await(cluster.on("a", system -> PekkoRaft.get(system).health()));
      assertThat(health.ready()).isFalse();
      assertThat(health.reason()).contains("locked by an import");
    }
  }
}
