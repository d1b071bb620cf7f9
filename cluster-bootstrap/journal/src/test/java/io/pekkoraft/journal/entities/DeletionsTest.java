package io.pekkoraft.journal.entities;

import static io.pekkoraft.journal.entities.SimulatedEntities.KIT;
import static io.pekkoraft.journal.entities.SimulatedEntities.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.journal.JournalVersions;
import io.pekkoraft.journal.RaftJournal;
import io.pekkoraft.journal.RaftReadJournal;
import io.pekkoraft.journal.group.JournalGroup;
import io.pekkoraft.journal.protocol.PartitionCondition;
import io.pekkoraft.simulated.Backup;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import org.apache.pekko.persistence.SnapshotSelectionCriteria;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.stream.javadsl.Sink;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests large deletions of events. Also tests deletions by an entity's old instance, which was
 * fenced when a new instance recovered. A large deletion hides the events at once, and removes
 * their keys from the store in the background.
 */
@ExtendWith(QuietLog.class)
@Tag("slow")
class DeletionsTest {
  private final SimulatedEntities entities = SimulatedEntities.start(KIT);
  private final ApplicationCluster cluster = entities.cluster();
  private final String leader = entities.leader();
  private final String follower = cluster.others(leader).get(0);

  @BeforeEach
  void awaitVersion2() {
    JournalVersions.awaitNewest(cluster);
  }

  @AfterEach
  void stop() {
    entities.close();
  }

  private ClassicEntity recover(String node, String... notes) {
    ClassicEntity entity = cluster.on(node, ClassicEntity::new);
    entity.expect(cluster, notes);
    return entity;
  }

  private ClassicEntity withLongHistory() {
    return withLongHistory(3);
  }

  private ClassicEntity withLongHistory(int parts) {
    ClassicEntity entity = recover(leader, "recovered");
    for (int part = 0; part < parts; part++) {
      entity.run(actor -> actor.persistAll(Collections.nCopies(3_333, "x"), stored -> {}));
    }
    entity.run(actor -> actor.write("last"));
    entity.expect(cluster, "stored " + (parts * 3_333 + 1));
    return entity;
  }

  private boolean isRemoving() {
    var page = cluster.on(leader, it -> JournalGroup.of(it).clients().all().get(0).condition());
    return entities.await(page).items().stream().anyMatch(PartitionCondition::isRemoving);
  }

  private int eventsOfType() {
    return entities.await(
        cluster.on(
            leader,
            system ->
                RaftReadJournal.get(system)
                    .currentEventsBySlices("", 0, 1023, Offset.noOffset())
                    .take(1)
                    .map(first -> (int) (10_001 - first.sequenceNr()))
                    .runWith(Sink.fold(0, Integer::sum), system)));
  }

  @Test
  void a_recovery_on_another_node_never_sees_a_large_deletion_half_done() {
    ClassicEntity old = withLongHistory();
    old.run(actor -> actor.deleteMessages(Long.MAX_VALUE));
    while (eventsOfType() == 10_000) {
      cluster.elapse(Duration.ofNanos(100_000));
    }

    assertThat(isRemoving()).isTrue();
    recover(follower, "recovered").run(actor -> actor.write("new"));
    cluster.elapse(Duration.ofSeconds(2));
    assertThat(isRemoving()).isFalse();
    recover(leader, "10001: new", "recovered");
  }

  @Test
  void a_purge_waits_until_the_keys_of_a_large_deletion_are_removed() {
    ClassicEntity entity =
        withLongHistory(12); // so many events that removing their keys is the purge's slowest step
    entity.run(actor -> actor.deleteMessages(Long.MAX_VALUE));
    entity.expect(cluster, "deleted");
    assertThat(isRemoving()).isTrue();

    entities.await(cluster.on(leader, system -> RaftJournal.get(system).purge(LIMIT)));

    assertThat(isRemoving()).isFalse();
  }

  @Test
  void key_removal_resumes_in_an_idle_journal_after_all_nodes_have_lost_power() {
    ClassicEntity entity = withLongHistory();
    entity.run(actor -> actor.deleteMessages(Long.MAX_VALUE));
    entity.expect(cluster, "deleted");
    entities.commit(leader);
    assertThat(isRemoving()).isTrue();
    cluster.names().forEach(cluster::losePower);
    cluster.names().forEach(cluster::start);
    entities.awaitReady(leader);
    cluster.elapse(Duration.ofSeconds(2));

    assertThat(isRemoving()).isFalse();
  }

  @Test
  void key_removal_resumes_after_a_restore(@TempDir Path directory) {
    ClassicEntity entity = withLongHistory(6);
    entity.run(actor -> actor.deleteMessages(Long.MAX_VALUE));
    entity.expect(cluster, "deleted");
    assertThat(isRemoving()).isTrue();
    Backup backup = entities.backUp(leader, directory);
    cluster.others(leader).forEach(cluster::crash);
    entities.restore(backup, leader);

    entities.await(cluster.on(leader, system -> RaftJournal.get(system).purge(LIMIT)));
    assertThat(isRemoving()).isFalse();
  }

  @Test
  void a_fenced_instance_cannot_delete_or_replace_the_snapshot_of_its_successor() {
    ClassicEntity old = recover(leader, "recovered");
    old.run(actor -> actor.write("one"));
    old.expect(cluster, "stored 1");
    ClassicEntity owner = recover(follower, "1: one", "recovered");
    owner.run(actor -> actor.saveSnapshot("of the owner"));
    owner.expect(cluster, "saved");
    owner.run(actor -> actor.deleteMessages(1));
    owner.expect(cluster, "deleted");

    old.run(actor -> actor.deleteSnapshots(SnapshotSelectionCriteria.latest()));
    old.run(actor -> actor.saveSnapshot("of the old instance"));
    old.expect(cluster, "not saved");

    recover(follower, "snapshot of the owner", "recovered");
  }
}
