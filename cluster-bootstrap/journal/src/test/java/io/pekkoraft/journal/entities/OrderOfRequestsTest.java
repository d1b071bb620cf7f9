package io.pekkoraft.journal.entities;

import static io.pekkoraft.journal.entities.SimulatedEntities.KIT;

import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import java.time.Duration;
import org.apache.pekko.persistence.SnapshotSelectionCriteria;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The requests for one persistence id take effect in the order in which the entity's node has
 * accepted them.
 */
@ParameterizedClass(name = "fence-by-recovery = {0}")
@ValueSource(strings = {"on", "off"})
@Tag("slow")
class OrderOfRequestsTest {
  private final SimulatedEntities entities;
  private final ApplicationCluster cluster;
  private final String node;
  private final ClassicEntity entity;

  OrderOfRequestsTest(String fence) {
    entities =
        SimulatedEntities.start(
            KIT.config("pekko-raft.max-command-bytes = 32 KiB")
                .config("pekko-raft.journal.fence-by-recovery = " + fence));
    cluster = entities.cluster();
    node = cluster.others(entities.leader()).get(0);
    entity = cluster.on(node, ClassicEntity::new);
    entity.expect(cluster, "recovered");
    entity.run(actor -> actor.write("old"));
    entity.expect(cluster, "stored 1");
  }

  @AfterEach
  void stop() {
    entities.close();
  }

  private ClassicEntity recover() {
    return cluster.on(node, ClassicEntity::new);
  }

  /** Drops the requests that the action causes. The client retries them after a few seconds. */
  private void loseRequestsOf(Runnable action) {
    cluster.network().hold(any -> true);
    action.run();
    cluster.elapse(Duration.ofMillis(20));
    cluster.network().holdNothing();
    cluster.network().dropHeld();
  }

  @Test
  void a_recovery_waits_for_an_earlier_write_that_takes_several_commands() {
    entity.run(actor -> actor.write(new byte[20_002], new byte[20_003], new byte[20_004]));
    ClassicEntity next = recover();

    next.expect(cluster, "1: old", "2: 20002 B", "3: 20003 B", "4: 20004 B", "recovered");
    next.run(actor -> actor.write("new"));
    next.expect(cluster, "stored 5");
  }

  @Test
  void a_recovery_sees_a_write_that_has_to_be_retried() {
    loseRequestsOf(() -> entity.run(actor -> actor.write("late")));

    recover().expect(cluster, "1: old", "2: late", "recovered");
  }

  @Test
  void a_retried_deletion_of_all_events_does_not_delete_a_later_event() {
    loseRequestsOf(() -> entity.run(actor -> actor.deleteMessages(Long.MAX_VALUE)));
    entity.run(actor -> actor.write("new"));
    cluster.elapse(Duration.ofSeconds(9));

    recover().expect(cluster, "2: new", "recovered");
  }

  @Test
  void a_recovery_sees_the_pending_deletions_of_the_previous_instance() {
    entity.run(actor -> actor.saveSnapshot("old"));
    entity.expect(cluster, "saved");
    entity.run(actor -> actor.write("newer"));
    entity.expect(cluster, "stored 2");
    loseRequestsOf(() ->
        entity.run(actor -> {
          actor.deleteSnapshots(SnapshotSelectionCriteria.latest());
          actor.deleteMessages(Long.MAX_VALUE);
        }));

    recover().expect(cluster, "recovered");
  }
}
