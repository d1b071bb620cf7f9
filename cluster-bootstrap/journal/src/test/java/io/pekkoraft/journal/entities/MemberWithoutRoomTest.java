package io.pekkoraft.journal.entities;

import static io.pekkoraft.journal.entities.PlacedJournal.each;
import static io.pekkoraft.journal.entities.SimulatedEntities.KIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.RaftHealth;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.cluster.formation.FormationActor;
import io.pekkoraft.journal.Warnings;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.Disk;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A member whose disk was full resumes without a restart. */
@Tag("pekko-internals")
@Tag("slow")
class MemberWithoutRoomTest {
  private static final Duration A_WHILE = Duration.ofSeconds(8);

  @Test
  void entities_keep_writing_while_the_disk_of_each_member_is_full_in_turn() {
    try (SimulatedEntities entities = SimulatedEntities.start(KIT)) {
      ApplicationCluster cluster = entities.cluster();
      for (String name : cluster.names()) {
        entities.awaitReady(name);
        Disk disk = fill(cluster, name);
        entities.await(entities.diary(cluster.others(name).get(0), "1").append(name));
        cluster.elapse(A_WHILE);
        assertThat(disk.refusedWrites()).isPositive();
        assertThat(why(entities, name).reason()).contains("not finished a write", "low on space");

        disk.heal();
        cluster.elapse(Duration.ofSeconds(2));
        assertThat(why(entities, name).reason()).isEmpty();
      }
      cluster.names().forEach(cluster::losePower);
      cluster.names().forEach(cluster::start);
      assertThat(entities.await(entities.diary("a", "1").read())).isEqualTo("abc");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"on", "off"})
  void a_write_waits_until_the_sole_member_has_disk_space(String directReplies) {
    String setting = "pekko-raft.persistence.journal.direct-replies = " + directReplies;
    try (SimulatedEntities entities = SimulatedEntities.start(KIT.processes(1).config(setting))) {
      Diary diary = entities.diary("a", "1");
      entities.await(diary.append("1"));
      Disk disk = fill(entities.cluster(), "a");
      CompletionStage<String> written = diary.append("2");
      entities.cluster().elapse(Duration.ofSeconds(3));
      assertThat(written).isNotDone();

      disk.heal();
      assertThat(entities.await(written)).isEqualTo("12");
    }
  }

  @Test
  void the_journal_forms_once_a_founder_with_a_full_disk_has_space_again() {
    try (SimulatedEntities entities = SimulatedEntities.start(KIT)) {
      ApplicationCluster cluster = entities.cluster();
      cluster.crash("b");
      cluster.elapse(Duration.ofSeconds(2));
      Disk disk = fill(cluster, "a");
      cluster.start("b");
      cluster.elapse(A_WHILE);
      assertThat(disk.refusedWrites()).isPositive();

      disk.heal();
      entities.awaitReady("a");
      assertThat(entities.await(entities.diary("a", "1").append("x"))).isEqualTo("x");
    }
  }

  @Test
  void processes_that_restart_on_full_disks_wait_for_room() {
    try (SimulatedEntities entities = SimulatedEntities.start(KIT)) {
      ApplicationCluster cluster = entities.cluster();
      entities.await(entities.diary("a", "1").append("x"));
      cluster.names().forEach(entities::awaitReady);
      cluster.names().forEach(cluster::crash);
      var disks = cluster.names().stream().map(name -> fill(cluster, name)).toList();
      cluster.names().forEach(cluster::start);
      cluster.elapse(Duration.ofMinutes(1));
      assertWaitsForRoom(entities, "a");

      disks.forEach(Disk::heal);
      cluster.names().forEach(entities::awaitReady);
      assertThat(entities.await(entities.diary("a", "1").append("y"))).isEqualTo("xy");
    }
  }

  @Test
  void a_founder_without_room_for_its_first_log_segment_waits_for_room() {
    try (SimulatedEntities entities = SimulatedEntities.start(KIT)) {
      ApplicationCluster cluster = entities.cluster();
      cluster.crash("a");
      Disk disk = cluster.machine("a").disk();
      disk.wipe();
      disk.setUsable(4096);
      cluster.start("a");
      Runnable longWait = () -> cluster.elapse(Duration.ofMinutes(10));
      assertThat(Warnings.of(FormationActor.class, longWait))
          .as("the messages of the other founders do not fill the stash")
          .isEmpty();
      assertWaitsForRoom(entities, "a");

      disk.heal();
      entities.awaitReady("a");
      assertThat(entities.await(entities.diary("a", "1").append("x"))).isEqualTo("x");
    }
  }

  @Test
  void a_member_that_lost_its_store_fetches_a_snapshot_once_it_has_disk_space() {
    try (SimulatedEntities entities = SimulatedEntities.start(KIT)) {
      ApplicationCluster cluster = entities.cluster();
      entities.await(entities.diary("c", "1").append("x"));
      entities.awaitReady("c");
      entities.commit("c");
      cluster.elapse(Duration.ofSeconds(1));
      cluster.crash("c");
      Disk disk = cluster.machine("c").disk();
      disk.lose("/data/group-journal/store", "state");
      disk.setUsable(0);
      cluster.start("c");
      cluster.elapse(A_WHILE);
      assertThat(why(entities, "c").reason()).contains("cannot take a snapshot", "by itself");

      disk.heal();
      entities.awaitReady("c");
      assertThat(why(entities, "c").reason()).doesNotContain("cannot take a snapshot");
    }
  }

  @Test
  void a_store_that_could_not_be_created_on_a_full_disk_is_created_when_there_is_room() {
    try (PlacedJournal journal = new PlacedJournal(1)) {
      journal.cluster.expectError(IOException.class);
      journal.append("a", "1");
      journal.add("d");
      journal.retire("a");
      journal.cluster.await(
          "a second copy",
          SimulatedEntities.LIMIT,
          () -> PekkoRaft.get(journal.cluster.system("d")).group("journal").isPresent());
      journal.cluster.await(
          "it runs", SimulatedEntities.LIMIT, () -> journal.member("d", "journal").epoch() != 0);
      journal.cluster.machine("d").disk().setUsable(0);
      journal.cluster.elapse(A_WHILE);
      assertThat(why(journal.entities, "d").reason()).contains("No space left", "by itself");

      journal.cluster.machine("d").disk().heal();
      assertThat(journal.settle().replicas()).containsValue(each("bcd"));
    }
  }

  @Test
  void low_disk_space_is_reported_and_the_node_stays_ready() {
    try (SimulatedEntities entities = SimulatedEntities.start(KIT)) {
      entities.awaitReady("a");
      entities.cluster().machine("a").disk().setUsable(3L << 30);
      entities.cluster().elapse(Duration.ofSeconds(1)); // free space is cached for a second

      assertThat(why(entities, "a").reason()).contains("low on space", "5120 MiB should be");
      var health = entities.cluster().on("a", system -> PekkoRaft.get(system).health());
      assertThat(entities.await(health).ready()).isTrue();
    }
  }

  private static void assertWaitsForRoom(SimulatedEntities entities, String name) {
    assertThat(why(entities, name).reason()).contains("is starting", "low on space");
    RaftHealth health =
        entities.await(entities.cluster().on(name, system -> PekkoRaft.get(system).health()));
    assertThat(health.alive()).isTrue();
    assertThat(health.ready()).isFalse();
  }

  private static Disk fill(ApplicationCluster cluster, String name) {
    Disk disk = cluster.machine(name).disk();
    disk.setCopiesOnWrite(true); // Otherwise writes to the preallocated log file would succeed.
    disk.setUsable(0);
    return disk;
  }

  private static RaftStatus why(SimulatedEntities entities, String name) {
    return entities
        .await(entities.cluster().on(name, system -> entities.member(name).why()))
        .status();
  }
}
