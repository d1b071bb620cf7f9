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
import io.pekkoraft.journal.protocol.FieldInput;
import io.pekkoraft.journal.protocol.MigrationLock;
import io.pekkoraft.journal.protocol.MigrationOperation;
import io.pekkoraft.journal.protocol.PageQuery;
import io.pekkoraft.journal.protocol.SerializedValue;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * A node's health shows whether its journal requests succeed, even if its Raft member looks
 * healthy. After a failed request, the node probes the journal with trial requests.
 */
@ExtendWith(QuietLog.class)
@Tag("slow")
class FailingWorkTest {

  private final SimulatedEntities entities =
      SimulatedEntities.start(
          KIT.config(
              "pekko-raft.request-timeout = 2 s\npekko-raft.max-command-bytes = 32 KiB\n"
                  + SimulatedEntities.INCLUDE));
  private final ApplicationCluster cluster = entities.cluster();

  @BeforeEach
  void awaitReady() {
    cluster.names().forEach(entities::awaitReady);
  }

  @AfterEach
  void close() {
    entities.close();
  }

  private RaftHealth health(String node) {
    return entities.await(cluster.on(node, system -> PekkoRaft.get(system).health()));
  }

  private void hangReads() {
    cluster
        .names()
        .forEach(
            node -> cluster.machine(node).run(() -> StoreReaders.suspend(cluster.system(node))));
  }

  private void resumeReads() {
    cluster
        .names()
        .forEach(
            node -> cluster.machine(node).run(() -> StoreReaders.resume(cluster.system(node))));
  }

  private JournalClient client(String node) {
    return cluster.on(node, system -> JournalGroup.of(system).clients().of("x"));
  }

  private void failAt(String node) {
    Diary diary = entities.diary(node, "failing");
    var unused = diary.append("x");
    cluster.await("the entity fails", SimulatedEntities.LIMIT, diary::isStopped);
  }

  @Test
  void a_node_is_unready_while_its_entities_cannot_recover_and_needs_no_traffic_to_become_ready() {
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
    JournalClient client = client(node);
    entities.await(entities.diary(node, node).append("first"));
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
  void an_overload_is_reported_but_leaves_the_node_ready() {
    String node = entities.leader();
    JournalClient client = client(node);
    Duration flush = Duration.ofMillis(200);
    cluster.names().forEach(one -> cluster.machine(one).disk().setLatency(flush, flush));
    var value = new SerializedValue(4, "", new byte[20_000]);
    JournalGroup journal = JournalGroup.of(cluster.system(node));
    for (int i = 0; i < 400 && journal.obstacle().isEmpty(); i++) {
      String id = "state" + i;
      var unused = cluster.on(node, system -> client.upsertState(id, 1, value, ""));
      cluster.elapse(Duration.ofMillis(40));
    }
    assertThat(journal.obstacle()).contains("overloaded");
    assertThat(health(node)).matches(RaftHealth::ready);

    cluster.await(
        "the backlog has gone", SimulatedEntities.LIMIT, () -> journal.obstacle().isEmpty());
  }

  @Test
  void the_trial_requests_after_a_failed_read_do_not_advance_the_clock_of_an_empty_journal() {
    long before = lastStamp();
    hangReads();
    failAt("a");
    resumeReads();
    cluster.elapse(Duration.ofSeconds(3));
    assertThat(lastStamp()).isEqualTo(before);
  }

  @Test
  void waiting_for_the_journal_still_succeeds_after_an_imports_lock_has_refused_a_read() {
    JournalClient client = client("a");
    var lock = new MigrationOperation.ChangeLock(0, MigrationLock.Mode.IMPORT, "source");
    entities.await(cluster.on("a", system -> client.migrate(lock)));
    var unused = cluster.on("a", system -> client.getState("x"));
    cluster.elapse(Duration.ofSeconds(4));
    assertThat(health("a").reason()).contains("locked by an import");
    entities.awaitReady("a");
  }

  private long lastStamp() {
    JournalClient client = client("a");
    var page =
        cluster.on("a", system -> client.read(new PageQuery.LastStamp(), FieldInput::getFlag));
    return entities.await(page).last();
  }

  @Test
  void a_full_journal_is_reported_but_leaves_the_node_ready_for_reads_and_deletions() {
    cluster.names().forEach(node -> cluster.machine(node).disk().setUsable(1L << 30));
    cluster.elapse(Duration.ofSeconds(3));
    failAt("a");
    JournalClient client = client("a");
    var unused =
        cluster.on(
            "a",
            system -> client.open("x".repeat(100_000))); // fails, and so starts the trial requests
    cluster.elapse(Duration.ofSeconds(4));
    assertThat(health("a").ready()).isTrue();
    assertThat(health("a").reason()).contains("refuses writes");

    cluster.names().forEach(node -> cluster.machine(node).disk().heal());
    cluster.elapse(Duration.ofSeconds(16));
    assertThat(health("a")).isEqualTo(RaftHealth.GOOD);
  }
}
