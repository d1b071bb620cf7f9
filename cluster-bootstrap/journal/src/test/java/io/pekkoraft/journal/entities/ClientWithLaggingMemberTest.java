package io.pekkoraft.journal.entities;

import static io.pekkoraft.journal.entities.SimulatedEntities.KIT;
import static io.pekkoraft.journal.entities.SimulatedEntities.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.journal.RaftReadJournal;
import io.pekkoraft.message.PeerMessage;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.typed.javadsl.RetentionCriteria;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Node d has no member, and one of the three members is catching up. */
@Tag("slow")
class ClientWithLaggingMemberTest {
  private static final String CLIENT = "d";
  private static final String MEMBERS =
      """
      pekko-raft.node.members = [
        { id = a, host = a, port = 2551 }
        { id = b, host = b, port = 2551 }
        { id = c, host = c, port = 2551 }
      ]
      """;

  private final SimulatedEntities entities = SimulatedEntities.start(KIT.processes(4));
  private final ApplicationCluster cluster = entities.cluster();

  @BeforeEach
  void startWithClient() {
    for (String name : cluster.names()) {
      cluster.crash(name);
      cluster.machine(name).disk().wipe();
      cluster.configure(name, MEMBERS);
    }
    cluster.configure(CLIENT, MEMBERS + "pekko-raft.node { id = \"\", data-dir = \"\" }");
    cluster.names().forEach(cluster::start);
    cluster.names().forEach(entities::awaitReady);
  }

  @AfterEach
  void stop() {
    entities.close();
  }

  @Test
  void an_entity_with_a_large_snapshot_recovers() {
    RetentionCriteria retention = RetentionCriteria.snapshotEvery(10, 1);
    Diary writer = cluster.on(entities.leader(), system -> new Diary(system, "1", retention));
    for (int i = 0; i < 10; i++) {
      entities.await(writer.append("x".repeat(900_000)));
    }
    cluster.elapse(Duration.ofSeconds(2));
    assertThat(recover(List.of("1"))).as("failures while all members serve").isZero();

    letOneFollowerLag();
    assertThat(recover(List.of("1"))).as("failures while one member lags").isZero();
  }

  @Test
  void entities_with_histories_of_several_pages_recover_together() {
    List<String> ids = new ArrayList<>();
    for (int i = 0; i < 40; i++) {
      ids.add(String.valueOf(i));
      Diary writer = entities.diary(entities.leader(), ids.get(i));
      for (int page = 0; page < 4; page++) {
        entities.await(writer.append(Collections.nCopies(1000, "").toArray(String[]::new)));
      }
    }
    assertThat(recover(ids)).as("failures while all members serve").isZero();

    letOneFollowerLag();
    followTag(new AtomicInteger());
    assertThat(recover(ids)).as("failures while one member lags").isZero();
  }

  @Test
  void a_live_query_receives_each_event_within_a_second() {
    Diary writer = entities.diary(entities.leader(), "1");
    AtomicInteger seen = new AtomicInteger();
    followTag(seen);
    letOneFollowerLag();
    List<Long> millis = new ArrayList<>();
    for (int i = 1; i <= 10; i++) {
      int count = i;
      entities.await(writer.append("x"));
      Duration written = cluster.now();
      cluster.await("the event", LIMIT, () -> seen.get() >= count);
      millis.add(cluster.now().minus(written).toMillis());
    }
    assertThat(Collections.max(millis)).as("the longest of the delays %s", millis).isLessThan(1000);
  }

  private void followTag(AtomicInteger seen) {
    var unused =
        cluster.on(
            CLIENT,
            system ->
                RaftReadJournal.get(system)
                    .eventsByTag("diaries", Offset.noOffset())
                    .runForeach(event -> seen.incrementAndGet(), system));
  }

  /**
   * Makes one follower lag: it gets heartbeats but no further entries, as during a long snapshot
   * transfer.
   */
  private void letOneFollowerLag() {
    String lagging = cluster.others(entities.leader(), CLIENT).get(0);
    cluster
        .network()
        .hold(flight ->
            flight.to().name().equals(lagging)
                && (flight.is(PeerMessage.AppendEntries.class)
                    || flight.is(PeerMessage.InstallSnapshot.class)));
    entities.await(entities.diary(entities.leader(), "other").read());
    cluster.elapse(Duration.ofSeconds(5));
  }

  /** Recovers these entities on the client, and returns the number of recoveries that fail. */
  private long recover(List<String> ids) {
    List<Diary> diaries = ids.stream().map(id -> entities.diary(CLIENT, id)).toList();
    List<CompletableFuture<String>> texts = diaries.stream().map(Diary::read).toList();
    for (int i = 0; i < ids.size(); i++) {
      Diary diary = diaries.get(i);
      CompletableFuture<String> text = texts.get(i);
      cluster.await("the recovery ends", LIMIT, () -> text.isDone() || diary.isStopped());
    }
    return texts.stream().filter(text -> !text.isDone()).count();
  }

  @Test
  void a_client_that_is_cut_off_from_the_leader_avoids_a_member_that_hangs() {
    String leader = entities.leader();
    cluster.cut(CLIENT, leader);
    for (String hanging : cluster.others(leader, CLIENT)) {
      cluster.machine(hanging).hang("pekko-raft.state-machine-dispatcher"::equals);
      entities.await(entities.diary(leader, "1").append("x"));

      assertThat(recover(List.of("1"))).as("failures while %s hangs", hanging).isZero();
      cluster.machine(hanging).hangNoMore();
      cluster.elapse(Duration.ofSeconds(2));
    }
  }
}
