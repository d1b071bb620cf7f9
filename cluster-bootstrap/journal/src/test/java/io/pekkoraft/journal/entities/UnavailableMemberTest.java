package io.pekkoraft.journal.entities;

import static io.pekkoraft.journal.entities.SimulatedEntities.KIT;
import static io.pekkoraft.journal.entities.SimulatedEntities.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.RaftHealth;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.journal.RaftJournal;
import io.pekkoraft.journal.client.JournalClient;
import io.pekkoraft.journal.client.JournalRequestException;
import io.pekkoraft.journal.group.JournalGroup;
import io.pekkoraft.journal.protocol.JournalPage;
import io.pekkoraft.journal.protocol.StampedEvent;
import io.pekkoraft.journal.protocol.Topic;
import io.pekkoraft.message.ClientEnvelope;
import io.pekkoraft.message.PeerMessage;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Entities and queries use the other members while the member on their own node is unavailable. */
@Tag("slow")
class UnavailableMemberTest {
  private static final Duration SOON = Duration.ofSeconds(2);
  private static final Duration AT_ONCE = Duration.ofMillis(250);
  private static final String STATE_MACHINE = "pekko-raft.state-machine-dispatcher";

  private final SimulatedEntities entities = SimulatedEntities.start(KIT);
  private final ApplicationCluster cluster = entities.cluster();
  private final String leader = entities.leader();
  private final String node = cluster.others(leader).get(0);

  @BeforeEach
  void writeHistory() {
    cluster.names().forEach(entities::awaitReady);
    entities.await(entities.diary(leader, "1").append("one"));
    entities.await(entities.note(leader, "1").append("note"));
  }

  @AfterEach
  void stop() {
    entities.close();
  }

  @Test
  void a_member_whose_state_machine_hangs_is_avoided_until_it_works_again() {
    cluster.machine(node).hang(STATE_MACHINE::equals);
    Diary diary = assertServed();
    assertThat(health().ready()).isFalse();

    cluster.machine(node).hangNoMore();
    for (int i = 0; i < 100; i++) { // requests switch back to the local member meanwhile
      assertThat(within(AT_ONCE, diary.append("x"))).isEqualTo("one two" + "x".repeat(i + 1));
      cluster.elapse(Duration.ofMillis(10));
    }
    cluster.elapse(Duration.ofSeconds(5));
    cluster.hold(ClientEnvelope.class);
    assertThat(within(AT_ONCE, entities.diary(node, "1").read())).hasSize(107);
    cluster.elapse(Duration.ofSeconds(5));
    assertThat(cluster.network().held()).isEmpty();
  }

  @Test
  void a_member_that_is_still_catching_up_is_avoided() {
    cluster.crash(node);
    cluster.machine(node).disk().wipe();
    cluster.others(node).forEach(entities::commit);
    withholdLog();
    cluster.start(node);
    Diary diary = assertServed();

    cluster.network().holdNothing();
    cluster.network().releaseAll();
    entities.awaitReady(node);
    cluster.elapse(Duration.ofSeconds(1));
    cluster.hold(ClientEnvelope.class);
    assertThat(within(AT_ONCE, diary.append(" three"))).isEqualTo("one two three");
  }

  @Test
  void a_member_that_has_stopped_applying_is_avoided() {
    for (int round = 0; round < 4; round++) { // a member replaces its store at most three times
      entities.awaitReady(node);
      entities.await(entities.diary(node, "other").append("x"));
      entities.commit(node);
      cluster.elapse(Duration.ofSeconds(1));
      String data = cluster.system(node).settings().config().getString("pekko-raft.node.data-dir");
      cluster.crash(node);
      cluster
          .machine(node)
          .disk()
          .spoil(data + "/group-journal/store", "state", bytes -> bytes[bytes.length / 2] ^= 1);
      cluster.start(node);
    }
    assertServed();
    assertThat(health().reason()).contains("replaced 3 times");
  }

  @Test
  void a_member_with_a_failed_disk_is_avoided_even_across_an_election() {
    cluster.machine(node).disk().failFlushAfter(0);
    entities.await(entities.diary(leader, "other").append("x"));
    cluster.await("the member fails", LIMIT, () -> cluster.machine(node).disk().hasFailed());
    Diary diary = assertServed();
    cluster.crash(leader);
    cluster.start(leader);
    assertThat(within(Duration.ofSeconds(4), diary.append(" three"))).isEqualTo("one two three");
  }

  @Test
  void a_write_is_stored_once_if_the_local_leader_fails_during_it() {
    Diary diary = entities.diary(leader, "1");
    entities.await(diary.read());
    cluster.machine(leader).disk().failFlushAfter(0);
    assertThat(within(Duration.ofSeconds(3), diary.append(" two"))).isEqualTo("one two");
    assertThat(within(Duration.ofSeconds(3), diary.append(" three"))).isEqualTo("one two three");
    assertThat(entities.await(entities.diary(node, "1").read())).isEqualTo("one two three");
  }

  @Test
  void entities_keep_working_when_their_member_is_removed() {
    Diary running = entities.diary(node, "2");
    entities.await(running.append("before"));
    var report = cluster.on(leader, system -> PekkoRaft.get(system).removeMember(node, LIMIT));
    assertThat(entities.await(report).isDone()).isTrue();
    assertThat(within(SOON, running.append(" after"))).isEqualTo("before after");
    assertServed();
  }

  @Test
  void entities_keep_working_when_their_member_cannot_reach_the_leader() {
    cluster.cut(node, leader);
    Diary diary = entities.diary(node, "1");
    assertThat(within(Duration.ofSeconds(4), diary.append(" two"))).isEqualTo("one two");
  }

  @Test
  void entities_keep_working_when_messages_from_their_member_to_the_leader_are_lost() {
    Diary diary = entities.diary(node, "1");
    entities.await(diary.read());
    cluster.cutOneWay(node, leader);
    assertThat(within(Duration.ofSeconds(9), diary.append(" two"))).isEqualTo("one two");
  }

  @Test
  void a_live_query_gets_events_that_the_local_member_does_not_apply() {
    Diary writer = entities.diary(leader, "1");
    entities.await(writer.read());
    JournalPage<StampedEvent> page = entities.await(lastPage());
    cluster.machine(node).hang(STATE_MACHINE::equals);
    for (int i = 0; i < 6; i++) {
      entities.await(writer.append("x"));
      JournalPage<StampedEvent> known = page;
      within(
          SOON,
          ask(client ->
              client.awaitWrite(Topic.eventsOf("Diary|1"), known.index(), known.epoch())));
      page = within(AT_ONCE, lastPage());
      assertThat(page.last()).isEqualTo(i + 2);
    }
    JournalPage<StampedEvent> known = page;
    CompletableFuture<Void> news =
        ask(client -> client.awaitWrite(Topic.eventsOf("Diary|1"), known.index(), known.epoch()));
    cluster.elapse(Duration.ofSeconds(12));
    assertThat(news).isNotDone();
    entities.await(writer.append("x"));
    within(Duration.ofMillis(500), news);
  }

  @Test
  void a_waiting_live_query_sends_no_remote_requests_while_the_local_member_is_healthy() {
    entities.await(entities.diary(node, "1").append(" two"));
    JournalPage<StampedEvent> page = entities.await(lastPage());
    cluster
        .network()
        .hold(flight ->
            flight.message() instanceof ClientEnvelope
                || flight.is(PeerMessage.ReadIndexRequest.class));
    CompletableFuture<Void> news =
        ask(client -> client.awaitWrite(Topic.eventsOf("Diary|1"), page.index(), page.epoch()));
    cluster.elapse(Duration.ofSeconds(12));
    assertThat(news).isNotDone();
    assertThat(cluster.network().held()).isEmpty();
  }

  @Test
  void a_purge_waits_for_the_member_of_its_own_node() {
    withholdLog();
    entities.await(entities.diary(leader, "other").append("x"));
    assertServed();
    CompletableFuture<?> purge =
        cluster.on(node, system -> RaftJournal.get(system).purge(LIMIT)).toCompletableFuture();
    cluster.elapse(Duration.ofSeconds(3));
    assertThat(purge).isNotDone();
    var status = entities.await(cluster.on(node, system -> entities.member(node).status()));
    assertThat(status.snapshotIndex())
        .as("the store is rewritten only after the member has caught up")
        .isZero();
    cluster.network().holdNothing();
    cluster.network().releaseAll();
    entities.await(purge);
  }

  @Test
  void without_a_majority_the_local_member_answers_the_reads_that_need_no_leader() {
    cluster.machine(node).hang(STATE_MACHINE::equals);
    Diary diary = assertServed();
    cluster.elapse(Duration.ofMillis(200));
    cluster.others(node).forEach(cluster::crash);
    cluster.machine(node).hangNoMore();
    var unused = diary.append(" lost");
    assertThat(within(Duration.ofSeconds(4), lastPage()).last()).isEqualTo(2);
    cluster.await("the write fails", Duration.ofSeconds(11), diary::isStopped);
  }

  @Test
  void an_entity_recovery_that_finds_no_majority_is_counted_as_a_failure() {
    cluster.others(node).forEach(cluster::crash);
    cluster.elapse(Duration.ofSeconds(3));
    Diary diary = entities.diary(node, "1");
    cluster.await("the recovery fails", LIMIT, diary::isStopped);
    JournalClient client =
        cluster.on(node, system -> JournalGroup.of(system).clients().all().get(0));
    assertThat(client.failures(JournalRequestException.Reason.UNAVAILABLE)).isEqualTo(1);
  }

  @Test
  void the_members_of_another_epoch_are_not_used() {
    Diary diary = entities.diary(node, "1");
    entities.await(diary.read());
    long epoch = entities.member(node).epoch();
    cluster.isolate(node);
    String withoutNode =
        "pekko-raft.node.members = [{ id = %1$s, host = %1$s, port = 2551 }]".formatted(leader);
    cluster.others(node).forEach(cluster::crash);
    cluster.machine(leader).disk().wipe();
    cluster.configure(leader, withoutNode);
    cluster.start(leader);
    entities.awaitReady(leader);
    cluster.heal();

    var unused = diary.append(" two");
    cluster.await("the write fails", LIMIT, diary::isStopped);
    Diary another = entities.diary(node, "2");
    CompletableFuture<String> written = another.append("x");
    cluster.await("the recovery ends", LIMIT, () -> another.isStopped() || written.isDone());
    assertThat(entities.member(node).epoch()).isEqualTo(epoch);
    assertThat(written).isNotDone();
  }

  /** Asserts that entities recover and write on the node without waiting for its member. */
  private Diary assertServed() {
    Diary diary = entities.diary(node, "1");
    assertThat(within(SOON, diary.append(" two"))).isEqualTo("one two");
    assertThat(within(AT_ONCE, entities.note(node, "1").append("s"))).isEqualTo("notes");
    for (int i = 0; i < 6; i++) {
      assertThat(within(AT_ONCE, lastPage()).items()).hasSize(2);
    }
    return diary;
  }

  /** Holds back entries and snapshots, so that the node's member gets only heartbeats. */
  private void withholdLog() {
    cluster
        .network()
        .hold(flight ->
            flight.to().name().equals(node)
                && (flight.is(PeerMessage.AppendEntries.class)
                    || flight.is(PeerMessage.InstallSnapshot.class)));
  }

  private CompletableFuture<JournalPage<StampedEvent>> lastPage() {
    return ask(client -> client.eventsOf("Diary|1", 1, 100, 100, client.seenSoFar()));
  }

  private <T> CompletableFuture<T> ask(Function<JournalClient, CompletionStage<T>> request) {
    return cluster
        .on(node, system -> request.apply(JournalGroup.of(system).clients().all().get(0)))
        .toCompletableFuture();
  }

  private RaftHealth health() {
    cluster.elapse(Duration.ofSeconds(3));
    return entities.await(cluster.on(node, system -> PekkoRaft.get(system).health()));
  }

  private <T> T within(Duration limit, CompletionStage<T> stage) {
    return cluster.await("an answer", limit, stage);
  }
}
