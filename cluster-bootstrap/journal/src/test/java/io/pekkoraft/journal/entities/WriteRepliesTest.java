package io.pekkoraft.journal.entities;

import static io.pekkoraft.journal.entities.SimulatedEntities.KIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import java.io.NotSerializableException;
import java.time.Duration;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Replies to writes normally bypass Pekko's journal actor, which saves a change of threads. That
 * actor's settings for the circuit breaker and for the order of replies must still take effect.
 */
@Tag("pekko-internals")
@Tag("slow")
class WriteRepliesTest {
  private static final String STATE_MACHINE = "pekko-raft.state-machine-dispatcher";

  private static SimulatedEntities start(String setting) {
    var entities =
        SimulatedEntities.start(KIT.processes(1).config("pekko-raft.journal.events." + setting));
    entities.awaitReady("a");
    return entities;
  }

  private static ClassicEntity recovered(ApplicationCluster cluster, String node) {
    ClassicEntity entity = cluster.on(node, ClassicEntity::new);
    entity.expect(cluster, "recovered");
    return entity;
  }

  @Test
  void a_reply_needs_neither_the_plugin_dispatcher_nor_the_callback_dispatcher() {
    try (var entities = SimulatedEntities.start(KIT)) {
      ApplicationCluster cluster = entities.cluster();
      String follower = cluster.others(entities.leader()).get(0);
      ClassicEntity classic = recovered(cluster, follower);
      Diary typed = entities.diary(follower, "1");
      entities.await(typed.read());

      cluster.names().forEach(node -> cluster.machine(node).hangAny(STATE_MACHINE::equals));
      classic.run(actor -> actor.write("x"));
      var text = typed.append("x");
      cluster.elapse(Duration.ofMillis(20));
      assertThat(text).isNotDone();
      cluster.machine(follower).hangAny(id -> id.matches(".*(plugin|callback)-dispatcher"));
      cluster.others(follower).forEach(node -> cluster.machine(node).hangNoMore());

      assertThat(entities.await(text)).isEqualTo("x");
      classic.expect(cluster, "stored 1");
      cluster.machine(follower).hangNoMore();
    }
  }

  @Test
  void a_write_fails_at_the_deadline_of_the_circuit_breaker() {
    try (var entities = start("circuit-breaker.call-timeout = 1 s")) {
      ApplicationCluster cluster = entities.cluster();
      cluster.expectError(TimeoutException.class);
      Diary diary = entities.diary("a", "1");
      entities.await(diary.read());

      cluster.machine("a").hangAny(STATE_MACHINE::equals);
      var unused = diary.append("x");
      cluster.elapse(Duration.ofMillis(1100));
      assertThat(diary.isStopped()).isTrue();
      cluster.machine("a").hangNoMore();
    }
  }

  @Test
  void a_failed_write_opens_the_circuit_breaker() {
    try (var entities = start("circuit-breaker.max-failures = 1")) {
      ApplicationCluster cluster = entities.cluster();
      ClassicEntity slower = recovered(cluster, "a");
      ClassicEntity faster = recovered(cluster, "a");
      faster.run(actor -> actor.write("x"));
      faster.expect(cluster, "stored 1");
      slower.run(actor -> actor.write("y"));
      slower.expect(cluster, "failed 1: JournalRequestException");

      faster.run(actor -> actor.write("z"));
      faster.expect(cluster, "failed 2: CircuitBreakerOpenException");
    }
  }

  @Test
  void with_globally_ordered_replies_a_rejection_waits_for_the_write_of_another_entity() {
    try (var entities = start("write-response-global-order = on")) {
      ApplicationCluster cluster = entities.cluster();
      cluster.expectError(NotSerializableException.class);
      ClassicEntity first = recovered(cluster, "a");
      ClassicEntity second = recovered(cluster, "a");

      cluster.machine("a").hangAny(STATE_MACHINE::equals);
      first.run(actor -> actor.write("x"));
      cluster.elapse(Duration.ofMillis(20));
      second.run(actor -> actor.write(new Object()));
      cluster.elapse(Duration.ofMillis(20));
      second.expect(cluster);
      cluster.machine("a").hangNoMore();
      second.expect(cluster, "rejected 1");
    }
  }
}
