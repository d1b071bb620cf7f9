package io.pekkoraft.journal.entities;

import static io.pekkoraft.journal.entities.SimulatedEntities.KIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A simulated member starts with a store that fails its checksum. */
class DamagedStoreTest {

  @Test
  void the_store_is_replaced_three_times_and_then_needs_an_operator() throws IOException {
    try (SimulatedEntities entities = SimulatedEntities.start(KIT)) {
      for (int round = 1; round <= 3; round++) {
        entities.await(entities.diary("c", "1").append("x"));
        restartDamaged(entities, "c");
        assertThat(entities.await(entities.diary("c", "1").read())).isEqualTo("x".repeat(round));
        assertThat(files(entities, "c")).contains("state", "damaged-" + round + "-state");
      }
      restartDamaged(entities, "c");
      assertThat(whyStopped(entities, "c")).contains("replaced 3 times");
    }
  }

  @Test
  void the_only_copy_stays_where_it_is() throws IOException {
    try (SimulatedEntities entities = SimulatedEntities.start(KIT.processes(1))) {
      entities.await(entities.diary("a", "1").append("x"));
      restartDamaged(entities, "a");
      assertThat(whyStopped(entities, "a")).contains("is damaged", "no other member has the state");
      assertThat(files(entities, "a"))
          .contains("state")
          .noneMatch(name -> name.contains("damaged"));
    }
  }

  private static void restartDamaged(SimulatedEntities entities, String name) throws IOException {
    ApplicationCluster cluster = entities.cluster();
    entities.commit(name);
    cluster.elapse(Duration.ofSeconds(1)); // until its log records the commit
    String store = store(entities, name);
    cluster.crash(name);
    cluster.machine(name).disk().spoil(store, "state", bytes -> bytes[bytes.length / 2] ^= 1);
    cluster.start(name);
  }

  private static String whyStopped(SimulatedEntities entities, String name) {
    entities.cluster().elapse(Duration.ofSeconds(20));
    return String.valueOf(
        entities
            .await(entities.cluster().on(name, system -> entities.member(name).status()))
            .stopped());
  }

  private static List<String> files(SimulatedEntities entities, String name) throws IOException {
    return entities.cluster().machine(name).disk().durable(store(entities, name)).list();
  }

  private static String store(SimulatedEntities entities, String name) {
    return entities.cluster().system(name).settings().config().getString("pekko-raft.node.data-dir")
        + "/group-journal/store";
  }
}
