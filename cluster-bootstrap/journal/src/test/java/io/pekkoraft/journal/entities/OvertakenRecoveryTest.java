package io.pekkoraft.journal.entities;

import static io.pekkoraft.journal.entities.SimulatedEntities.KIT;

import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import org.apache.pekko.persistence.Recovery;
import org.apache.pekko.persistence.SnapshotSelectionCriteria;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An earlier instance of an entity deletes events while a new one recovers. */
@Tag("slow")
class OvertakenRecoveryTest {
  private final SimulatedEntities entities = SimulatedEntities.start(KIT);
  private final ApplicationCluster cluster = entities.cluster();
  private final String leader = entities.leader();
  private final String follower = cluster.others(leader).get(0);
  private final ClassicEntity earlier = cluster.on(leader, ClassicEntity::new);

  @AfterEach
  void stop() {
    entities.close();
  }

  @ParameterizedTest
  @ValueSource(longs = {2, 3})
  void a_recovery_fails_if_a_newer_snapshot_has_replaced_events_that_it_needs(long deletedTo) {
    ClassicEntity later = recoverUpToTheSnapshot();
    saveSnapshot("three");
    delete(deletedTo);
    cluster.heal();

    later.expect(cluster, "not recovered: JournalRequestException");
    recover(Recovery.create()).expect(cluster, "snapshot three", "recovered");
  }

  @Test
  void a_newer_snapshot_does_not_disturb_a_recovery_whose_events_are_still_there() {
    ClassicEntity later = recoverUpToTheSnapshot();
    saveSnapshot("three");
    delete(1);
    cluster.heal();

    later.expect(cluster, "2: two", "3: three", "recovered");
  }

  @Test
  void deleted_events_are_skipped_if_no_newer_snapshot_matches_the_recovery_criteria() {
    writeHistory();
    delete(2);
    ClassicEntity owner = recover(Recovery.create());
    owner.expect(cluster, "snapshot one", "3: three", "recovered");

    owner.run(actor -> actor.saveSnapshot("three"));
    owner.expect(cluster, "saved");
    recover(Recovery.create(SnapshotSelectionCriteria.create(1, Long.MAX_VALUE)))
        .expect(cluster, "snapshot one", "3: three", "recovered");
    recover(Recovery.create(SnapshotSelectionCriteria.none()))
        .expect(cluster, "3: three", "recovered");
  }

  private void writeHistory() {
    earlier.expect(cluster, "recovered");
    earlier.run(actor -> actor.write("one"));
    earlier.expect(cluster, "stored 1");
    saveSnapshot("one");
    earlier.run(actor -> actor.write("two", "three"));
    earlier.expect(cluster, "stored 2", "stored 3");
  }

  /**
   * Starts a new instance, and isolates its node in the middle of the recovery. The instance has
   * loaded the snapshot, but has not yet fenced the earlier instance.
   */
  private ClassicEntity recoverUpToTheSnapshot() {
    writeHistory();
    ClassicEntity later = recover(Recovery.create());
    later.expect(cluster, "snapshot one");
    cluster.isolate(follower);
    return later;
  }

  private ClassicEntity recover(Recovery recovery) {
    return cluster.on(follower, system -> new ClassicEntity(system, recovery));
  }

  private void saveSnapshot(String state) {
    earlier.run(actor -> actor.saveSnapshot(state));
    earlier.expect(cluster, "saved");
  }

  private void delete(long to) {
    earlier.run(actor -> actor.deleteMessages(to));
    earlier.expect(cluster, "deleted");
  }
}
