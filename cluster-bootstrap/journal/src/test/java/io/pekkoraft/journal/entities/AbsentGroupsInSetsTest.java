package io.pekkoraft.journal.entities;

import static io.pekkoraft.journal.entities.BackupTestSupport.lead;
import static io.pekkoraft.journal.entities.BackupTestSupport.leader;
import static io.pekkoraft.journal.entities.BackupTestSupport.member;
import static io.pekkoraft.journal.entities.BackupTestSupport.schedule;
import static io.pekkoraft.journal.entities.BackupTestSupport.setsIn;
import static io.pekkoraft.journal.entities.SimulatedEntities.KIT;
import static io.pekkoraft.journal.entities.SimulatedEntities.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.cluster.RaftGroupSetup;
import io.pekkoraft.cluster.RaftMember;
import io.pekkoraft.cluster.backup.BackupSet;
import io.pekkoraft.journal.machine.JournalMachine;
import io.pekkoraft.journal.placement.PlacementMachine;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests how a {@link BackupSet}, which holds a backup of every group, treats a group that is
 * stopped, lost or deleted.
 */
@ExtendWith(QuietLog.class)
@Tag("slow")
class AbsentGroupsInSetsTest {
  @TempDir Path backups;
  @TempDir Path work;

  private List<BackupSet> sets() {
    return setsIn(backups);
  }

  private static void startTable(ApplicationCluster cluster) {
    cluster
        .names()
        .forEach(id ->
            cluster.on(
                id,
                system ->
                    PekkoRaft.get(system)
                        .start("table", new PlacementMachine(JournalMachine.NEWEST_VERSION))));
  }

  private static RaftMember startTableOn(ApplicationCluster cluster, String id) {
    var setup =
        RaftGroupSetup.of("table", new PlacementMachine(JournalMachine.NEWEST_VERSION))
            .formedOn(id);
    RaftMember member = cluster.on(id, system -> PekkoRaft.get(system).start(setup));
    cluster.await("a leader of table", LIMIT, () -> member.leadership() != null);
    return member;
  }

  private static void stopTable(SimulatedEntities entities) {
    ApplicationCluster cluster = entities.cluster();
    cluster
        .names()
        .forEach(
            id -> entities.await(cluster.on(id, system -> member(system, "table").stop(LIMIT))));
  }

  private static void deleteTable(SimulatedEntities entities, String id) {
    entities.await(
        entities.cluster().on(id, system -> PekkoRaft.get(system).delete("table", LIMIT)));
  }

  @Test
  void new_sets_keep_the_last_backup_of_a_stopped_group_but_not_of_a_deleted_group() {
    try (SimulatedEntities entities =
        SimulatedEntities.start(KIT.config(schedule(backups, "1 s")))) {
      ApplicationCluster cluster = entities.cluster();
      startTable(cluster);
      cluster.await(
          "its backup",
          LIMIT,
          () -> sets().stream().anyMatch(set -> set.groups().containsKey("table")));

      stopTable(entities);
      cluster.elapse(Duration.ofSeconds(8));
      assertThat(sets())
          .hasSize(2)
          .allMatch(set -> set.isComplete() && set.groups().containsKey("table"));
      assertThat(sets().get(0).notes())
          .singleElement()
          .asString()
          .startsWith("table does not run, and keeps its backup from");

      cluster.names().forEach(id -> deleteTable(entities, id));
      cluster.elapse(Duration.ofSeconds(2));
      assertThat(sets().get(0).groups()).containsOnlyKeys("journal");
    }
  }

  @Test
  void a_group_whose_disks_are_all_lost_keeps_its_last_backup_until_it_is_deleted() {
    try (SimulatedEntities entities = SimulatedEntities.start(KIT)) {
      ApplicationCluster cluster = entities.cluster();
      OfflineTools tools = new OfflineTools(cluster, work);
      startTable(cluster);
      leader(cluster, "table");
      entities.awaitReady("a");
      tools.set("a", backups);
      for (String id : cluster.names()) {
        cluster.crash(id);
        cluster.machine(id).disk().wipe();
        cluster.start(id);
        entities.awaitReady(id);
        cluster.elapse(Duration.ofSeconds(3));
      }

      BackupSet set = tools.set("a", backups);
      assertThat(set.groups()).containsKey("table");
      assertThat(set.notes()).singleElement().asString().contains("no process has table");
      deleteTable(entities, "b");
      assertThat(tools.set("a", backups).groups()).containsOnlyKeys("journal");
    }
  }

  @Test
  void a_new_set_omits_a_deleted_group_even_if_the_node_that_last_backed_it_up_is_down() {
    try (SimulatedEntities entities = SimulatedEntities.start(KIT)) {
      ApplicationCluster cluster = entities.cluster();
      OfflineTools tools = new OfflineTools(cluster, work);
      startTable(cluster);
      lead(entities, "table", "c");
      lead(entities, "journal", "a");
      tools.set("a", backups);
      stopTable(entities);
      cluster.names().forEach(id -> deleteTable(entities, id));
      cluster.crash("c");

      assertThat(tools.set("a", backups).groups()).containsOnlyKeys("journal");
    }
  }

  @Test
  void a_set_fails_if_a_group_that_was_deleted_and_created_again_is_unreachable() {
    try (SimulatedEntities entities = SimulatedEntities.start(KIT)) {
      ApplicationCluster cluster = entities.cluster();
      OfflineTools tools = new OfflineTools(cluster, work);
      lead(entities, "journal", "a");
      RaftMember former = startTableOn(cluster, "a");
      entities.await(cluster.on("a", system -> former.stop(LIMIT)));
      deleteTable(entities, "a");
      startTableOn(cluster, "c");
      cluster.elapse(Duration.ofSeconds(3));
      assertThat(tools.set("a", backups).groups()).containsKey("table");
      cluster.crash("c");

      assertThatThrownBy(() -> tools.set("a", backups))
          .hasStackTraceContaining("no reachable process has table");
      deleteTable(entities, "a");
      assertThat(tools.set("a", backups).groups()).containsOnlyKeys("journal");
    }
  }

  @Test
  void after_a_restore_new_sets_omit_a_group_that_was_created_after_the_restored_backup()
      throws IOException {
    try (SimulatedEntities entities = SimulatedEntities.start(KIT)) {
      ApplicationCluster cluster = entities.cluster();
      OfflineTools tools = new OfflineTools(cluster, work);
      entities.awaitReady("a");
      BackupSet before = tools.set("a", backups);
      startTable(cluster);
      lead(entities, "table", "c");
      tools.set("a", backups);
      cluster.names().forEach(cluster::crash);
      tools.restore("a", before.directory());
      cluster.start("a");
      entities.awaitReady("a");

      assertThat(tools.set("a", backups).groups()).containsOnlyKeys("journal");
    }
  }
}
