package io.pekkoraft.journal.entities;

import static io.pekkoraft.journal.entities.BackupTestSupport.FOUR;
import static io.pekkoraft.journal.entities.BackupTestSupport.GROUPS;
import static io.pekkoraft.journal.entities.BackupTestSupport.member;
import static io.pekkoraft.journal.entities.BackupTestSupport.reasons;
import static io.pekkoraft.journal.entities.BackupTestSupport.schedule;
import static io.pekkoraft.journal.entities.BackupTestSupport.setsIn;
import static io.pekkoraft.journal.entities.PlacedJournal.each;
import static io.pekkoraft.journal.entities.SimulatedEntities.KIT;
import static io.pekkoraft.journal.entities.SimulatedEntities.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pekkoraft.cluster.BackedUpGroups;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.cluster.backup.BackupAge;
import io.pekkoraft.cluster.backup.BackupSchedule;
import io.pekkoraft.cluster.backup.BackupSet;
import io.pekkoraft.journal.Warnings;
import io.pekkoraft.journal.client.JournalClient;
import io.pekkoraft.journal.group.JournalGroup;
import io.pekkoraft.journal.protocol.MigrationLock;
import io.pekkoraft.journal.protocol.MigrationOperation;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests when the backup schedule writes a set, which is a directory with one backup of each group.
 * It also tests how the schedule reports that it cannot write a set.
 */
@ExtendWith(QuietLog.class)
@Tag("slow")
class ScheduledSetsTest {
  @TempDir Path backups;
  @TempDir Path work;

  private List<BackupSet> sets() {
    return setsIn(backups);
  }

  @Test
  void a_journal_is_not_backed_up_while_it_is_being_imported() throws IOException {
    try (SimulatedEntities entities =
        SimulatedEntities.start(KIT.config(schedule(backups, "2 s")))) {
      ApplicationCluster cluster = entities.cluster();
      entities.awaitReady("a");
      JournalClient client = JournalGroup.of(cluster.system("a")).clients().all().get(0);
      entities.await(
          cluster.on(
              "a",
              system ->
                  client.migrate(
                      new MigrationOperation.ChangeLock(0, MigrationLock.Mode.IMPORT, "jdbc"))));
      cluster.elapse(Duration.ofMillis(500));
      List<BackupSet> before = sets();

      cluster.elapse(Duration.ofSeconds(6));
      assertThat(sets()).isEqualTo(before);
      assertThat(reasons(entities)).contains("is being imported");
      assertThat(BackupAge.of(cluster.system(entities.leader())).seconds()).isGreaterThan(5);
      assertThatThrownBy(() -> new OfflineTools(cluster, work).set("b", work))
          .hasStackTraceContaining("is being imported");

      entities.await(
          cluster.on(
              "a",
              system ->
                  client.migrate(
                      new MigrationOperation.ChangeLock(1, MigrationLock.Mode.OPEN, ""))));
      cluster.elapse(Duration.ofSeconds(1));
      assertThat(sets()).hasSize(before.size() + 1);
      assertThat(reasons(entities)).isEmpty();
    }
  }

  @Test
  void the_last_complete_set_is_kept_while_a_partition_has_no_leader() throws IOException {
    try (SimulatedEntities entities =
        SimulatedEntities.start(FOUR.config(schedule(backups, "2 s")))) {
      ApplicationCluster cluster = entities.cluster();
      cluster.await("a set", LIMIT, () -> !sets().isEmpty());
      for (String id : each("bc")) {
        entities.await(cluster.on(id, system -> member(system, GROUPS.get(0)).stop(LIMIT)));
      }
      BackupSet complete = sets().get(0);

      cluster.elapse(Duration.ofSeconds(25));
      assertThat(sets()).extracting(BackupSet::isComplete).containsExactly(false, false, true);
      assertThat(sets().get(0).groups()).containsKeys(GROUPS.toArray(String[]::new));
      assertThat(reasons(entities)).contains("no leader answers for " + GROUPS.get(0));
      List<String> passedOver = new ArrayList<>();
      assertThat(BackedUpGroups.of(List.of(backups), passedOver::add).describe())
          .allMatch(line -> line.contains(complete.directory().toString()));
      assertThat(passedOver)
          .hasSize(2)
          .allMatch(why -> why.contains("is incomplete") && why.contains(GROUPS.get(0)));
      assertThat(BackedUpGroups.of(List.of(sets().get(0).directory()), Assertions::fail).describe())
          .anyMatch(line ->
              line.startsWith(
                  "warning: the partitions were not backed up at the same point in time"));
    }
  }

  @Test
  void a_backup_file_that_is_newer_than_the_last_set_is_not_passed_over() throws IOException {
    try (SimulatedEntities entities =
        SimulatedEntities.start(FOUR.config(schedule(backups, "5 s")))) {
      ApplicationCluster cluster = entities.cluster();
      cluster.await("a set", LIMIT, () -> !sets().isEmpty());
      cluster.elapse(Duration.ofSeconds(1));
      Path single = BackupSet.file(backups, GROUPS.get(0));
      entities.await(
          cluster.on("a", system -> member(system, GROUPS.get(0)).backup(single, LIMIT)));

      assertThatThrownBy(() -> BackedUpGroups.of(List.of(backups), why -> {}))
          .hasMessageContaining("is newer than the set");

      cluster.await("another set", LIMIT, () -> sets().size() == 2);
      assertThat(BackedUpGroups.of(List.of(backups), Assertions::fail).describe())
          .allMatch(line -> line.contains(sets().get(0).directory().toString()));
    }
  }

  @Test
  void a_newly_formed_journal_adds_no_set_to_the_backups_of_a_lost_journal() {
    try (SimulatedEntities entities =
        SimulatedEntities.start(KIT.config(schedule(backups, "1 s")))) {
      ApplicationCluster cluster = entities.cluster();
      cluster.await("two sets", LIMIT, () -> sets().size() == 2);
      cluster.names().forEach(cluster::crash);
      List<BackupSet> before = sets();
      cluster.names().forEach(id -> cluster.machine(id).disk().wipe());
      cluster.names().forEach(cluster::start);
      cluster.elapse(Duration.ofSeconds(3));
      entities.await(cluster.on("a", system -> PekkoRaft.get(system).form(LIMIT)));

      cluster.elapse(Duration.ofSeconds(4));
      assertThat(sets()).isEqualTo(before);
      assertThat(reasons(entities)).contains("another group of this name");
    }
  }

  @Test
  void sets_from_before_a_restore_do_not_delay_the_next_scheduled_set() throws IOException {
    try (SimulatedEntities entities =
        SimulatedEntities.start(KIT.config(schedule(backups, "1 m")))) {
      ApplicationCluster cluster = entities.cluster();
      OfflineTools tools = new OfflineTools(cluster, work);
      entities.awaitReady("a");
      BackupSet good = tools.set("a", backups);
      cluster.await("a scheduled set", LIMIT, () -> sets().size() == 2);
      cluster.names().forEach(cluster::crash);
      tools.restore("a", good.directory());
      cluster.start("a");

      cluster.await("a set of the new history", Duration.ofSeconds(15), () -> sets().size() == 3);
    }
  }

  @Test
  void the_recent_set_of_another_cluster_does_not_count_as_a_backup() throws IOException {
    ApplicationTestKit kit = KIT.config(schedule(backups, "1 m"));
    try (SimulatedEntities other =
        SimulatedEntities.start(kit.config("pekko-raft.node.cluster = other"))) {
      other.cluster().await("a set", LIMIT, () -> !sets().isEmpty());
    }
    Path set = sets().get(0).directory();
    Path aside = Files.move(set, work.resolve("aside"));
    try (SimulatedEntities entities = SimulatedEntities.start(kit)) {
      entities.awaitReady("a");
      Files.move(aside, set);
      entities.cluster().elapse(Duration.ofSeconds(20));
      assertThat(reasons(entities)).contains("the backups of the cluster 'other'");
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void a_directory_that_hangs_from_the_start_is_reported_until_it_answers(boolean hasJournal) {
    ApplicationTestKit kit =
        hasJournal
            ? KIT
            : ApplicationTestKit.of(PekkoRaft::get)
                .config("pekko-raft.coordination.start = at-once");
    try (ApplicationCluster cluster = kit.processes(1).config(schedule(backups, "30 s")).start()) {
      BackupAge age = BackupAge.of(cluster.system("a"));
      cluster.machine("a").hang("pekko-raft.backup-dispatcher"::equals);

      assertThat(Warnings.of(BackupSchedule.class, () -> cluster.elapse(Duration.ofSeconds(80))))
          .singleElement()
          .asString()
          .contains("directory hangs");
      assertThat(age.seconds()).isGreaterThan(60);

      cluster.machine("a").hangNoMore();
      cluster.await("a backup", LIMIT, () -> age.seconds() < 30);
    }
  }

  @Test
  void a_set_is_written_while_the_application_fills_pekkos_blocking_dispatcher() {
    try (ApplicationCluster cluster = KIT.processes(1).config(schedule(backups, "30 s")).start()) {
      cluster.machine("a").hang("pekko.actor.default-blocking-io-dispatcher"::equals);
      assertThat(sets()).isEmpty();
      cluster.await("a set", LIMIT, () -> !sets().isEmpty());
    }
  }
}
