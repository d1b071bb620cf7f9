package io.pekkoraft.journal.entities;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.journal.RaftReadJournal;
import io.pekkoraft.message.PeerMessage.AppendEntries;
import io.pekkoraft.message.PeerMessage.AppendReply;
import io.pekkoraft.message.PeerMessage.HeartbeatReply;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.persistence.query.Offset;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A follower confirms the events of its own node's entities before the leader knows that these
 * events are committed. It can do so because, with three members, its own copy and the leader's
 * copy form a majority.
 */
@Tag("slow")
class FollowerCommitTest {
  private final SimulatedEntities entities = SimulatedEntities.start(SimulatedEntities.KIT);
  private final ApplicationCluster cluster = entities.cluster();
  private final String leader = entities.leader();
  private final String follower = cluster.others(leader).get(0);
  private final String third = cluster.others(leader).get(1);

  @BeforeEach
  void awaitReady() {
    cluster.names().forEach(entities::awaitReady);
  }

  @AfterEach
  void stop() {
    entities.close();
  }

  @Test
  void an_event_takes_one_round_trip_on_every_member() {
    Duration oneWay = Duration.ofMillis(4);
    cluster.network().delay(oneWay, oneWay);
    for (String node : cluster.names()) {
      Diary diary = entities.diary(node, node);
      entities.await(diary.append("one"));
      cluster.elapse(Duration.ofMillis(200));
      Duration begun = cluster.now();
      entities.await(diary.append(" two"));

      assertThat(cluster.now().minus(begun)).isCloseTo(oneWay.multipliedBy(2), oneWay.dividedBy(2));
    }
  }

  @Test
  void queries_recoveries_and_backups_on_other_nodes_include_an_event_that_a_follower_confirmed(
      @TempDir Path directory) {
    long index = writeUnknownToLeader();
    CompletionStage<Long> backup =
        cluster.on(
            leader,
            system ->
                entities.member(leader).backup(directory.resolve("b"), SimulatedEntities.LIMIT));
    List<CompletionStage<Integer>> counts = List.of(countEvents(leader), countEvents(third));
    cluster.elapse(Duration.ofMillis(100));
    CompletionStage<String> recovered = entities.diary(leader, "1").read();
    cluster.elapse(Duration.ofMillis(100));
    cluster.network().holdNothing();
    cluster.network().releaseAll();

    assertThat(counts).map(entities::await).containsOnly(2);
    assertThat(entities.await(recovered)).isEqualTo("one two");
    assertThat(entities.await(backup)).isGreaterThanOrEqualTo(index);
  }

  @Test
  void the_event_survives_the_loss_of_the_only_member_that_knows_of_its_commit() {
    writeUnknownToLeader();
    cluster.crash(follower);
    cluster.crash(leader);
    cluster.network().holdNothing();
    cluster.network().dropHeld();
    cluster.start(leader);

    assertThat(entities.await(entities.diary(third, "1").read())).isEqualTo("one two");
  }

  /**
   * Writes two events on the follower, and returns the index of the second. The follower confirms
   * that event, but the leader gets no acknowledgement of it.
   */
  private long writeUnknownToLeader() {
    Diary diary = entities.diary(follower, "1");
    entities.await(diary.append("one"));
    cluster.elapse(Duration.ofMillis(100));
    cluster
        .network()
        .hold(flight ->
            flight.from().name().equals(follower)
                ? flight.is(AppendReply.class) || flight.is(HeartbeatReply.class)
                : flight.to().name().equals(third) && flight.is(AppendEntries.class));
    entities.await(diary.append(" two"));
    long index = commitIndex(follower);
    assertThat(commitIndex(leader)).isLessThan(index);
    return index;
  }

  private long commitIndex(String node) {
    return entities.await(cluster.on(node, system -> entities.member(node).status())).commitIndex();
  }

  private CompletionStage<Integer> countEvents(String node) {
    return cluster.on(
        node,
        system ->
            RaftReadJournal.get(system)
                .currentEventsByTag("diaries", Offset.noOffset())
                .runFold(0, (count, event) -> count + 1, system));
  }
}
