package io.pekkoraft.journal.entities;

import static io.pekkoraft.journal.entities.SimulatedEntities.KIT;
import static io.pekkoraft.journal.entities.SimulatedEntities.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.journal.RaftProjection;
import io.pekkoraft.journal.RaftReadJournal;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.message.PeerMessage;
import io.pekkoraft.message.SnapshotPart;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.LongStream;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.persistence.query.typed.EventEnvelope;
import org.apache.pekko.projection.ProjectionId;
import org.apache.pekko.projection.eventsourced.javadsl.EventSourcedProvider;
import org.apache.pekko.projection.javadsl.Handler;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * An event-sourced entity, a durable-state entity and a projection run on the client-only node d,
 * while the journal's members on the nodes a, b and c fail or are changed. Node e is a spare
 * machine.
 */
@Tag("slow")
class NodeWithoutMemberTest {
  private static final String CLIENT = "d";
  private static final String SPARE = "e";
  private static final String NO_MEMBER = "pekko-raft.node { id = \"\", data-dir = \"\" }";

  private final List<Long> projected = new ArrayList<>();
  private final SimulatedEntities entities;
  private final ApplicationCluster cluster;
  private final Diary diary;
  private final Note note;
  private int writes;

  NodeWithoutMemberTest() {
    String members = members("host = a");
    ApplicationTestKit kit = KIT.processes(5);
    for (String name : List.of("a", "b", "c")) {
      kit = kit.config(name, members);
    }
    entities =
        SimulatedEntities.start(
            kit.config(CLIENT, members + NO_MEMBER).config(SPARE, members + NO_MEMBER));
    cluster = entities.cluster();
    cluster.names().forEach(entities::awaitReady);
    cluster.crash(SPARE);
    diary = entities.diary(CLIENT, "1");
    note = entities.note(CLIENT, "1");
    cluster.machine(CLIENT).run(() -> startProjection(cluster.system(CLIENT)));
    write(3);
  }

  @AfterEach
  void stop() {
    entities.close();
  }

  @Test
  void the_client_keeps_working_when_the_leader_is_cut_off_from_the_other_members() {
    String leader = entities.leader();
    cluster.others(leader, CLIENT).forEach(other -> cluster.cut(leader, other));
    assertClientWorks();
  }

  @Test
  void the_client_keeps_working_when_the_state_machine_of_the_leader_hangs() {
    cluster.machine(entities.leader()).hang("pekko-raft.state-machine-dispatcher"::equals);
    assertClientWorks();
  }

  @Test
  void the_client_keeps_working_when_the_leader_is_removed() {
    String leader = entities.leader();
    var removed = cluster.on(leader, system -> PekkoRaft.get(system).removeMember(leader, LIMIT));
    assertClientWorks();
    assertThat(entities.await(removed).isDone()).isTrue();
  }

  @Test
  void the_client_keeps_working_when_the_leader_crashes_while_a_learner_is_promoted() {
    cluster.configure(
        SPARE,
        """
        pekko-raft.node { join = true, learner = true }
        pekko-raft.node.members = [
          { id = b, host = b, port = 2551 }, { id = e, host = e, port = 2551 }
        ]
        """);
    cluster.start(SPARE);
    entities.awaitReady(SPARE);
    assertThat(entities.await(entities.diary(SPARE, "2").read())).isEmpty();
    assertThat(entities.await(entities.note(SPARE, "1").read())).hasSize(writes);

    String leader = entities.leader();
    boolean[] isJoint = {false};
    cluster
        .network()
        .hold(flight -> {
          isJoint[0] |=
              flight.peerMessage() instanceof PeerMessage.AppendEntries append
                  && append.slice().entries().stream()
                      .anyMatch(entry -> entry.kind() == LogEntry.Kind.CONFIGURATION);
          return isJoint[0] && flight.to().name().equals(leader);
        });
    var unused = cluster.on(leader, system -> PekkoRaft.get(system).promoteMember(SPARE, LIMIT));
    String follower = cluster.others(leader).get(0);
    cluster.await("the change begins", LIMIT, () -> isJoint[0]);
    cluster.elapse(Duration.ofMillis(100));
    RaftStatus status =
        entities.await(cluster.on(follower, system -> entities.member(follower).status()));
    assertThat(status.configuration().isJoint()).isTrue();
    cluster.crash(leader);
    assertClientWorks();
  }

  @Test
  void the_client_keeps_working_when_the_only_electable_member_has_stopped_applying() {
    String leader = entities.leader();
    String stopped = cluster.others(leader).get(0);
    String behind = cluster.others(leader).get(1);
    entities.commit(stopped);
    cluster.elapse(Duration.ofSeconds(1));
    String data = cluster.system(stopped).settings().config().getString("pekko-raft.node.data-dir");
    cluster.crash(stopped);
    cluster
        .machine(stopped)
        .disk()
        .spoil(data + "/group-journal/store", "state", bytes -> bytes[bytes.length / 2] ^= 1);
    cluster.hold(SnapshotPart.class);
    cluster.start(stopped);
    cluster.elapse(Duration.ofSeconds(2));
    cluster.crash(behind);
    write(3);
    cluster.crash(leader);
    cluster.start(behind);
    assertClientWorks();
  }

  @Test
  void the_client_finds_a_member_that_has_moved_to_another_address() {
    String moved = members("host = e");
    cluster.terminate("a");
    cluster.machine(SPARE).disk().putBack(cluster.machine("a").disk().copy());
    for (String name : List.of("b", "c")) {
      cluster.terminate(name);
      cluster.configure(name, moved);
      cluster.start(name);
      entities.awaitReady(name);
    }
    cluster.configure(SPARE, moved + "pekko-raft.node.id = a");
    cluster.start(SPARE);
    entities.awaitReady(SPARE);
    write(3);
    cluster.cut(CLIENT, "b");
    cluster.cut(CLIENT, "c");
    assertClientWorks();
  }

  private void assertClientWorks() {
    write(10);
    cluster.await("the projection has all events", LIMIT, () -> projected.size() >= writes);
    assertThat(projected).isEqualTo(LongStream.rangeClosed(1, writes).boxed().toList());
    assertThat(entities.await(entities.diary(CLIENT, "1").read())).hasSize(writes);
    assertThat(entities.await(entities.note(CLIENT, "1").read())).hasSize(writes);
  }

  private void write(int times) {
    for (int i = 0; i < times; i++) {
      CompletableFuture<String> events = diary.append("x");
      CompletableFuture<String> state = note.append("x");
      writes++;
      assertThat(entities.await(events)).hasSize(writes);
      assertThat(entities.await(state)).hasSize(writes);
      cluster.elapse(Duration.ofMillis(100));
    }
  }

  private void startProjection(ActorSystem<?> system) {
    Handler<EventEnvelope<String>> handler =
        new Handler<>() {
          @Override
          public CompletionStage<Done> process(EventEnvelope<String> envelope) {
            projected.add(envelope.sequenceNr());
            return CompletableFuture.completedFuture(Done.getInstance());
          }
        };
    system.systemActorOf(
        RaftProjection.atLeastOnce(
                ProjectionId.of("diaries", "all"),
                EventSourcedProvider.<String>eventsBySlices(
                    system, RaftReadJournal.IDENTIFIER, "Diary", 0, 1023),
                () -> handler)
            .behavior(),
        "projection",
        Props.empty());
  }

  private static String members(String whereA) {
    return """
    pekko-raft.node.members = [
      { id = a, %s, port = 2551 }
      { id = b, host = b, port = 2551 }
      { id = c, host = c, port = 2551 }
    ]
    """
        .formatted(whereA);
  }
}
