package io.pekkoraft.journal.entities;

import static io.pekkoraft.journal.entities.SimulatedEntities.KIT;
import static io.pekkoraft.journal.entities.SimulatedEntities.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.journal.JournalVersions;
import io.pekkoraft.journal.RaftJournal;
import io.pekkoraft.journal.RaftReadJournal;
import io.pekkoraft.journal.client.JournalRequestException.Reason;
import io.pekkoraft.journal.group.JournalGroup;
import io.pekkoraft.journal.protocol.SerializedValue;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.time.Duration;
import java.util.List;
import org.apache.pekko.stream.javadsl.Sink;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** When the members are low on disk space, the journal refuses new data before a disk is full. */
@ExtendWith(QuietLog.class)
@Tag("slow")
class FullJournalTest {
  private final SimulatedEntities entities = SimulatedEntities.start(KIT);
  private final ApplicationCluster cluster = entities.cluster();

  @AfterEach
  void stop() {
    entities.close();
  }

  private void leaveLittleRoom(String... nodes) {
    List.of(nodes).forEach(node -> cluster.machine(node).disk().setUsable(1L << 30));
    cluster.elapse(Duration.ofMillis(1_200));
  }

  private void requireRefusedWrite() {
    Diary diary = entities.diary("a", "1");
    var unused = diary.append("refused");
    entities.await(diary.stopped());
    var client = JournalGroup.of(cluster.system("a")).clients().all().get(0);
    assertThat(client.failures(Reason.FULL)).isEqualTo(1);
  }

  @Test
  void a_full_journal_refuses_only_new_data_and_resumes_when_space_is_freed() {
    JournalVersions.awaitNewest(cluster);
    entities.await(entities.diary("a", "1").append("x"));
    ClassicEntity classic = cluster.on("b", ClassicEntity::new);
    classic.run(actor -> actor.write("old"));
    classic.expect(cluster, "recovered", "stored 1");
    leaveLittleRoom("a", "b", "c");

    requireRefusedWrite();
    assertThat(entities.await(entities.diary("c", "1").read())).isEqualTo("x");
    List<String> ids =
        entities.await(
            cluster.on(
                "c",
                it -> RaftReadJournal.get(it).currentPersistenceIds().runWith(Sink.seq(), it)));
    assertThat(ids).hasSize(2);
    classic.run(actor -> actor.deleteMessages(1));
    classic.expect(cluster, "deleted");
    entities.await(cluster.on("b", system -> RaftJournal.get(system).purge(LIMIT)));
    cluster.names().forEach(entities::awaitReady);

    List.of("a", "b").forEach(node -> cluster.machine(node).disk().heal());
    cluster.elapse(Duration.ofMillis(1_200));
    assertThat(entities.await(entities.diary("a", "1").append("y"))).isEqualTo("xy");
  }

  @Test
  void recoveries_and_deletions_go_on_after_the_disks_have_filled_suddenly() {
    String reserve = "pekko-raft.persistence.journal.free-space-reserve = 256 KiB";
    try (SimulatedEntities filled = SimulatedEntities.start(KIT.config(reserve))) {
      ApplicationCluster nodes = filled.cluster();
      JournalVersions.awaitNewest(nodes);
      filled.await(filled.diary("a", "1").append("x"));
      ClassicEntity classic = nodes.on("b", ClassicEntity::new);
      classic.run(actor -> actor.write("x".repeat(50_000)));
      classic.expect(nodes, "recovered", "stored 1");

      nodes.names().forEach(node -> nodes.machine(node).disk().setUsable(1 << 20));
      for (int i = 0; i < 300; i++) {
        var unused = filled.diary("a", "burst" + i).append("x".repeat(4_000));
        nodes.elapse(Duration.ofMillis(1));
        if (JournalGroup.of(nodes.system("a")).clients().all().get(0).failures(Reason.FULL) > 0) {
          break;
        }
      }
      nodes.elapse(Duration.ofSeconds(10));

      assertThat(filled.await(filled.diary("c", "1").read())).isEqualTo("x");
      classic.run(actor -> actor.deleteMessages(1));
      classic.expect(nodes, "deleted");
    }
  }

  @Test
  void low_space_on_one_member_stops_writes_only_when_another_member_is_down() {
    JournalVersions.awaitNewest(cluster);
    leaveLittleRoom("b");
    assertThat(entities.await(entities.diary("a", "1").append("x"))).isEqualTo("x");

    cluster.crash("c");
    cluster.elapse(Duration.ofSeconds(110));

    requireRefusedWrite();
  }

  @Test
  void low_space_on_one_member_fails_no_write_during_the_upgrade_to_version_2() {
    cluster.machine("b").disk().setUsable(1L << 30);
    entities.awaitReady("a");
    var client = JournalGroup.of(cluster.system("a")).clients().all().get(0);
    SerializedValue value = new SerializedValue(4, "", new byte[1]);
    for (int i = 0; i < 150; i++) {
      String id = "Note|" + i;
      var unused = cluster.on("a", system -> client.upsertState(id, 1, value, ""));
      cluster.elapse(Duration.ofMillis(20));
    }

    assertThat(client.failures(Reason.FULL)).isZero();
  }

  /**
   * A member commits its store by taking a snapshot. This frees disk space, because the old files
   * that RocksDB's compaction has replaced are kept until the next commit.
   */
  @Test
  void an_idle_member_commits_its_store_whenever_its_free_space_has_halved() {
    JournalVersions.awaitNewest(cluster);
    long first = lastCommitWithRoom(100);

    assertThat(lastCommitWithRoom(70)).isEqualTo(first);
    long second = lastCommitWithRoom(50);
    assertThat(second).isGreaterThan(first);
    assertThat(lastCommitWithRoom(100)).isEqualTo(second);
    assertThat(lastCommitWithRoom(50)).isGreaterThan(second);
  }

  private long lastCommitWithRoom(long gibibytes) {
    cluster.machine("b").disk().setUsable(gibibytes << 30);
    cluster.elapse(Duration.ofSeconds(3));
    return entities.await(cluster.on("b", it -> entities.member("b").status())).snapshotIndex();
  }
}
