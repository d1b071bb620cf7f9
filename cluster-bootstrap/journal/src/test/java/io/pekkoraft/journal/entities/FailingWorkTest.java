package io.pekkoraft.journal.entities;

import static io.pekkoraft.journal.entities.SimulatedEntities.KIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.RaftHealth;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.cluster.remote.RemoteAdmin;
import io.pekkoraft.cluster.remote.RemoteAnswer;
import io.pekkoraft.cluster.remote.RemoteQuestion;
import io.pekkoraft.journal.client.JournalClient;
import io.pekkoraft.journal.client.JournalRequestException.Reason;
import io.pekkoraft.journal.group.JournalGroup;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.time.Duration;
import java.util.function.Consumer;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorRefWithCell;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.InternalActorRef;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import scala.jdk.javaapi.CollectionConverters;

/** The health of a node follows the success of its requests, while its member looks healthy. */
@ExtendWith(QuietLog.class)
@Tag("slow")
class FailingWorkTest {

  private final SimulatedEntities entities =
      SimulatedEntities.start(
          KIT.config("pekko-raft.request-timeout = 2 s\n" + SimulatedEntities.INCLUDE));
  private final ApplicationCluster cluster = entities.cluster();

  @BeforeEach
  void awaitReady() {
    for (String node : cluster.names()) {
      entities.awaitReady(node);
      entities.await(entities.diary(node, node).append("first"));
    }
  }

  @AfterEach
  void close() {
    entities.close();
  }

  private RaftHealth health(String node) {
    return entities.await(cluster.on(node, system -> PekkoRaft.get(system).health()));
  }

  private void hangReads() {
    forEachReader(InternalActorRef::suspend);
  }

  private void resumeReads() {
    forEachReader(reader -> reader.resume(null));
  }

  /** Each member has an actor that reads its store, and keeps applying commands without it. */
  private void forEachReader(Consumer<InternalActorRef> action) {
    for (String node : cluster.names()) {
      ActorRef root = ((ExtendedActorSystem) cluster.system(node).classicSystem()).systemGuardian();
      cluster.machine(node).run(() -> forEachReader(root, action));
    }
  }

  private static void forEachReader(ActorRef actor, Consumer<InternalActorRef> action) {
    if (actor.path().name().equals("reader")) {
      action.accept((InternalActorRef) actor);
    } else if (actor instanceof ActorRefWithCell parent) {
      CollectionConverters.asJavaCollection(parent.children())
          .forEach(child -> forEachReader(child, action));
    }
  }

  private void failAt(String node) {
    Diary diary = entities.diary(node, "failing");
    var unused = diary.append("x");
    cluster.await("the entity fails", SimulatedEntities.LIMIT, diary::isStopped);
  }

  @Test
  void a_node_whose_entities_cannot_recover_is_unready_and_returns_without_traffic() {
    hangReads();
    failAt("a");
    cluster.elapse(Duration.ofSeconds(4));

    assertThat(health("a").ready()).isFalse();
    assertThat(health("a").alive()).isTrue();
    assertThat(health("a").reason()).contains("entities cannot recover or persist");
    String address = cluster.system("a").address().toString();
    assertThat(
            entities.<RemoteAnswer>await(
                cluster.on(
                    "b",
                    system ->
                        RemoteAdmin.of(system)
                            .ask(
                                address, new RemoteQuestion.Condition(), SimulatedEntities.LIMIT))))
        .isInstanceOfSatisfying(
            RemoteAnswer.Condition.class, a -> assertThat(a.obstacle()).contains("cannot recover"));

    resumeReads();
    cluster.elapse(Duration.ofSeconds(2));
    assertThat(health("a")).isEqualTo(RaftHealth.GOOD);
  }

  @Test
  void a_failure_whose_cause_has_passed_leaves_the_node_ready() {
    hangReads();
    failAt("a");
    resumeReads();
    for (int i = 0; i < 15; i++) {
      assertThat(health("a")).isEqualTo(RaftHealth.GOOD);
      cluster.elapse(Duration.ofMillis(200));
    }
  }

  @Test
  void an_entity_that_keeps_sending_invalid_requests_leaves_the_node_ready_across_an_election() {
    String leader = entities.leader();
    String node = cluster.others(leader).get(0);
    JournalClient client = cluster.on(node, system -> JournalGroup.of(system).clients().of("x"));
    cluster.crash(leader);
    for (int i = 0; i < 20; i++) {
      var unused = cluster.on(node, system -> client.open("x".repeat(100_000)));
      cluster.elapse(Duration.ofMillis(250));
      assertThat(JournalGroup.of(cluster.system(node)).obstacle()).isEmpty();
    }
    assertThat(client.failures(Reason.INVALID)).isEqualTo(20);
    assertThat(health(node)).isEqualTo(RaftHealth.GOOD);
  }

  @Test
  void a_full_journal_is_reported_but_leaves_the_node_ready_for_reads_and_deletions() {
    cluster.names().forEach(node -> cluster.machine(node).disk().setUsable(1L << 30));
    cluster.elapse(Duration.ofSeconds(3));
    failAt("a");
    cluster.elapse(Duration.ofSeconds(2));
    assertThat(health("a").ready()).isTrue();
    assertThat(health("a").reason()).contains("refuses writes");

    cluster.names().forEach(node -> cluster.machine(node).disk().heal());
    cluster.elapse(Duration.ofSeconds(16));
    assertThat(health("a")).isEqualTo(RaftHealth.GOOD);
  }
}
