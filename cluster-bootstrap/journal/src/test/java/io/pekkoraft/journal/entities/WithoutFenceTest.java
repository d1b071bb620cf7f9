package io.pekkoraft.journal.entities;

import static io.pekkoraft.journal.entities.SimulatedEntities.KIT;

import io.pekkoraft.journal.JournalVersions;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import org.junit.jupiter.api.Test;

/**
 * Node c has {@code fence-by-recovery} off, so an entity that recovers there does not become the
 * owner of its persistence id.
 */
class WithoutFenceTest {
  @Test
  void an_entity_saves_a_snapshot_although_another_node_still_owns_its_persistence_id() {
    try (SimulatedEntities entities =
        SimulatedEntities.start(KIT.config("c", "pekko-raft.journal.fence-by-recovery = off"))) {
      ApplicationCluster cluster = entities.cluster();
      JournalVersions.awaitNewest(cluster);
      ClassicEntity owner = cluster.on("a", ClassicEntity::new);
      owner.run(actor -> actor.write("one"));
      owner.expect(cluster, "recovered", "stored 1");

      ClassicEntity later = cluster.on("c", ClassicEntity::new);
      later.run(actor -> actor.saveSnapshot("state"));

      later.expect(cluster, "1: one", "recovered", "saved");
    }
  }
}
