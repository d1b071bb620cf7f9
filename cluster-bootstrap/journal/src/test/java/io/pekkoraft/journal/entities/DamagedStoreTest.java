package io.pekkoraft.journal.entities;

import static io.pekkoraft.journal.entities.SimulatedEntities.KIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a simulated member whose store is damaged, so that its checksum does not match. */
@Tag("slow")
class DamagedStoreTest {
  private static final String FOR_AN_HOUR =
      """
      pekko-raft { heartbeat-interval = 2 s, election-timeout = 6 s }
      pekko-raft.lease.heartbeat-timeout = 20 s
      pekko-raft.request-timeout = 60 s
      pekko-raft.journal.store.commit-every = 10 h
      """;

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void damage_is_found_and_repaired_even_if_no_entity_reads_the_damaged_data(boolean leads)
      throws IOException {
    try (SimulatedEntities entities = SimulatedEntities.start(KIT.config(FOR_AN_HOUR))) {
      entities.await(entities.diary("a", "1").append("x"));
      String name = leads ? entities.leader() : entities.cluster().others(entities.leader()).get(0);
      damageWhileRunning(entities, name);

      entities.cluster().elapse(Duration.ofMinutes(62));

      assertThat(files(entities, name)).contains("state", "damaged-1-state");
      assertThat(reason(entities, name)).isEmpty();
      assertThat(entities.await(entities.diary(name, "1").read())).isEqualTo("x");
    }
  }

  @Test
  void if_all_members_are_damaged_they_report_it_and_keep_serving() throws IOException {
    try (SimulatedEntities entities = SimulatedEntities.start(KIT.config(FOR_AN_HOUR))) {
      ApplicationCluster cluster = entities.cluster();
      entities.await(entities.diary("a", "1").append("x"));
      for (String name : cluster.names()) {
        damageWhileRunning(entities, name);
      }
      cluster.elapse(Duration.ofMinutes(61));
      long term = status(entities, "a").term();

      cluster.elapse(Duration.ofMinutes(2));

      assertThat(status(entities, "a").term()).isEqualTo(term);
      for (String name : cluster.names()) {
        assertThat(reason(entities, name)).contains("is damaged", "keeps running until");
        entities.await(entities.diary(name, "1").append(name));
      }
      assertThat(entities.await(entities.diary("a", "1").read())).isEqualTo("xabc");
    }
  }

  private static void damageWhileRunning(SimulatedEntities entities, String name)
      throws IOException {
    entities.cluster().elapse(Duration.ofSeconds(5));
    entities.commit(name);
    entities.cluster().machine(name).disk().flip(store(entities, name), "state", 20);
  }

  private static String reason(SimulatedEntities entities, String name) {
    return status(entities, name).reason();
  }

  private static RaftStatus status(SimulatedEntities entities, String name) {
    return entities.await(entities.cluster().on(name, system -> entities.member(name).status()));
  }

  @Test
  void a_damaged_store_is_replaced_three_times_and_then_the_member_waits_for_an_operator()
      throws IOException {
    try (SimulatedEntities entities = SimulatedEntities.start(KIT)) {
      for (int round = 1; round <= 3; round++) {
        entities.await(entities.diary("c", "1").append("x"));
        restartDamaged(entities, "c");
        assertThat(entities.await(entities.diary("c", "1").read())).isEqualTo("x".repeat(round));
        entities.awaitReady("c");
        assertThat(files(entities, "c")).contains("state", "damaged-" + round + "-state");
      }
      restartDamaged(entities, "c");
      assertThat(whyStopped(entities, "c")).contains("replaced 3 times");
    }
  }

  @Test
  void the_damaged_store_of_a_sole_member_is_not_set_aside() throws IOException {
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
    cluster.elapse(Duration.ofSeconds(1)); // lets the log record the store's commit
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
