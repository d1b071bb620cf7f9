package io.pekkoraft.journal.query;

import static io.pekkoraft.journal.query.QueryCluster.LIMIT;
import static org.apache.pekko.persistence.query.Offset.noOffset;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.journal.JournalVersions;
import io.pekkoraft.journal.RaftJournal;
import io.pekkoraft.journal.Warnings;
import io.pekkoraft.journal.group.JournalGroup;
import io.pekkoraft.journal.protocol.EntityEvent;
import io.pekkoraft.journal.protocol.Partitioning;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.apache.pekko.persistence.query.EventEnvelope;
import org.apache.pekko.persistence.query.Offset;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Tests the order and the times of events when the clocks of three nodes differ. The journal has
 * two partitions, and {@code world.store} writes from node b.
 */
@ExtendWith(QuietLog.class)
@Tag("slow")
class StampsAndClocksTest {
  private static final Partitioning TWO = new Partitioning("journal", 2);
  private static final String FIRST = QueryCluster.idIn(TWO, "Order", 0);
  private static final String SECOND = QueryCluster.idIn(TWO, "Order", 1);
  private static final String TAG = "all";

  private final QueryCluster world =
      new QueryCluster(QueryCluster.kit().config("pekko-raft.journal.partitions = 2"));
  private final ApplicationCluster cluster = world.cluster;

  @BeforeEach
  void useBothPartitions() {
    JournalVersions.awaitNewest(cluster);
    List.of(FIRST, SECOND).forEach(id -> world.store(id, "other", "x"));
  }

  @AfterEach
  void close() {
    world.close();
  }

  private void write(String node, String id, long follows, String event) {
    var stored =
        new EntityEvent(follows + 1, "w", "", world.serialize(event), null, List.of(TAG), 7);
    world.ask(
        node,
        system ->
            JournalGroup.of(system)
                .clients()
                .of(id)
                .write(id, follows, List.of(stored))
                .thenApply(done -> true));
  }

  private List<Object> eventsAfter(Offset offset) {
    return world.all(
        "c", world.journal("c").currentEventsByTag(TAG, offset).map(EventEnvelope::event));
  }

  private Offset timeOfDay(Duration later) {
    return Offset.timestamp(Instant.parse("2026-01-01T00:00:00Z").plus(cluster.now()).plus(later));
  }

  @Test
  void the_writes_of_a_node_are_delivered_in_the_order_in_which_it_made_them() {
    cluster.machine("a").setTimeOfDayError(Duration.ofSeconds(20));
    world.ask("a", system -> JournalGroup.of(system).clients().of(FIRST).open("unused"));

    write("b", FIRST, 1, "customer created");
    write("b", SECOND, 1, "order placed");

    assertThat(eventsAfter(noOffset())).containsExactly("customer created", "order placed");
  }

  @Test
  void a_write_is_ordered_after_the_events_that_its_node_has_read() {
    cluster.machine("b").setTimeOfDayError(Duration.ofSeconds(20));
    write("b", FIRST, 1, "cause");
    world.all("a", world.journal("a").currentEventsByPersistenceId(FIRST, 2, 2));
    write("a", QueryCluster.idIn(TWO, "Shipment", 1), 0, "effect");

    assertThat(eventsAfter(noOffset())).containsExactly("cause", "effect");
  }

  @Test
  void a_member_whose_clock_is_a_year_ahead_does_not_move_the_journals_time() {
    cluster.machine("b").setTimeOfDayError(Duration.ofDays(365));
    cluster.elapse(Duration.ofSeconds(45));
    world.store(FIRST, TAG, "today");

    assertThat(eventsAfter(timeOfDay(Duration.ofSeconds(61)))).isEmpty();
    assertThat(eventsAfter(timeOfDay(Duration.ofSeconds(-1)))).containsExactly("today");
  }

  @Test
  void a_node_warns_once_if_its_clock_stays_ahead_by_more_than_a_minute() {
    assertThat(warningsOfWritesWithClockAhead(Duration.ofSeconds(30))).isEmpty();

    assertThat(warningsOfWritesWithClockAhead(Duration.ofHours(1)))
        .singleElement()
        .asString()
        .contains("Check the clocks");
  }

  private List<String> warningsOfWritesWithClockAhead(Duration error) {
    cluster.machine("b").setTimeOfDayError(error);
    return Warnings.of(
        "client.SeenClock",
        () -> {
          for (int i = 0; i < 6; i++) {
            world.store(FIRST, TAG, "x");
            cluster.elapse(Duration.ofSeconds(10));
          }
        });
  }

  @Test
  void event_times_follow_the_time_of_day_after_an_idle_period_and_after_an_outage() {
    cluster.elapse(Duration.ofSeconds(150));
    Offset afterQuiet = timeOfDay(Duration.ZERO);
    world.store(FIRST, TAG, "after a quiet time");
    assertThat(eventsAfter(afterQuiet)).hasSize(1);

    cluster.names().forEach(cluster::crash);
    cluster.elapse(Duration.ofHours(8));
    cluster.names().forEach(cluster::start);
    world.ask("b", system -> RaftJournal.get(system).whenReady(LIMIT));
    cluster.elapse(Duration.ofMillis(300));
    Offset afterOutage = timeOfDay(Duration.ZERO);
    world.store(FIRST, TAG, "after an outage");
    assertThat(eventsAfter(afterOutage)).containsExactly("after an outage");
  }
}
