package io.pekkoraft.journal.query;

import static io.pekkoraft.journal.query.QueryCluster.LIMIT;
import static org.apache.pekko.persistence.query.Offset.noOffset;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pekkoraft.cluster.BackedUpGroups;
import io.pekkoraft.cluster.RaftMember;
import io.pekkoraft.journal.JournalQueryException;
import io.pekkoraft.journal.JournalQueryException.Reason;
import io.pekkoraft.journal.JournalVersions;
import io.pekkoraft.journal.RaftJournal;
import io.pekkoraft.journal.RaftProjection;
import io.pekkoraft.journal.RaftReadJournal;
import io.pekkoraft.journal.client.JournalClient;
import io.pekkoraft.journal.client.JournalClients;
import io.pekkoraft.journal.group.JournalGroup;
import io.pekkoraft.journal.protocol.EntityEvent;
import io.pekkoraft.journal.protocol.Partitioning;
import io.pekkoraft.journal.protocol.StampSelection;
import io.pekkoraft.journal.protocol.StampedEvent;
import io.pekkoraft.journal.protocol.Stamps;
import io.pekkoraft.journal.protocol.Topic;
import io.pekkoraft.journal.query.QueryCluster.Running;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.persistence.query.EventEnvelope;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.Sequence;
import org.apache.pekko.projection.ProjectionId;
import org.apache.pekko.projection.eventsourced.javadsl.EventSourcedProvider;
import org.apache.pekko.projection.javadsl.Handler;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Tests queries across four partitions. Node a has the only members, and node b is a client. */
@ExtendWith(QuietLog.class)
@Tag("slow")
class MergedQueriesTest {
  private static final Partitioning FOUR = new Partitioning("journal", 4);
  private static final String TAG = "all";

  private final QueryCluster world = new QueryCluster(QueryCluster.partitioned(4, ""));
  private final ApplicationCluster cluster = world.cluster;
  private final RaftReadJournal journal = world.journal("b");

  @TempDir Path directory;

  @BeforeEach
  void useEachPartition() {
    JournalVersions.awaitNewest(cluster);
    IntStream.range(0, 4).forEach(partition -> world.store(idIn("Other", partition), "other", "x"));
  }

  @AfterEach
  void close() {
    world.close();
  }

  @Test
  void a_query_finds_later_events_although_its_offset_came_from_a_clock_an_hour_ahead() {
    storeAhead(2, "ahead");
    Offset offset = current(noOffset()).get(0).offset();
    storeElsewhere(0, "later");

    assertThat(current(offset)).map(EventEnvelope::event).containsExactly("later");
  }

  @Test
  void live_and_current_queries_agree_on_the_order_of_many_pages() {
    Running<EventEnvelope> live = world.run("b", journal.eventsByTag(TAG, noOffset()));
    List<Object> written = new ArrayList<>();
    for (int i = 0; i < 40; i++) {
      store(i < 20 ? 3 - i % 4 : 1, "event " + i);
      written.add("event " + i);
    }
    world.awaitSize(live.items(), 40);

    assertThat(current(noOffset()))
        .isEqualTo(live.items())
        .map(EventEnvelope::event)
        .isEqualTo(written);
    assertThat(world.all("b", journal.currentPersistenceIds()))
        .hasSize(8)
        .endsWith(idIn("Order", 1), idIn("Order", 0));
  }

  @Test
  void live_queries_share_the_commands_that_advance_the_clocks_and_send_none_while_idle() {
    List<Running<EventEnvelope>> live = new ArrayList<>();
    for (int i = 0; i < 10; i++) {
      live.add(world.run("b", journal.eventsByTag(TAG, noOffset())));
    }
    long before = logEntries();
    world.store(idIn("Other", 1), "other", "x");
    cluster.elapse(Duration.ofSeconds(1));
    assertThat(logEntries() - before)
        .as("log entries: one to open the persistence id, and one for a write")
        .isEqualTo(2);

    store(1, "event");
    cluster.elapse(Duration.ofMillis(50));
    assertThat(live).allMatch(query -> query.items().size() == 1);
    cluster.elapse(Duration.ofSeconds(12));
    assertThat(logEntries() - before)
        .as("two entries for the second event, and three that advance the other partitions' clocks")
        .isEqualTo(7);
  }

  @Test
  void a_stored_timestamp_offset_tells_apart_the_events_of_one_microsecond() {
    storeAhead(0, "ahead");
    assertThat(current(noOffset())).hasSize(1); // The query advances the clocks of all partitions.
    IntStream.range(0, 3).forEach(partition -> storeElsewhere(partition, "event " + partition));
    List<EventEnvelope> all = current(noOffset());
    assertThat(
            all.subList(1, 4).stream().map(it -> TimestampOffsets.timeOf(it.offset())).distinct())
        .hasSize(1);

    for (int handled = 1; handled <= 4; handled++) {
      assertThat(current(TimestampOffsets.after(all.subList(0, handled))))
          .isEqualTo(all.subList(handled, 4));
    }
  }

  @Test
  void a_stopped_partition_holds_up_only_the_queries_that_include_it() {
    world.ask("a", system -> member(3).stop(LIMIT));
    cluster.crash("b");
    cluster.start("b");
    store(2, "one");
    store(0, "two");
    RaftReadJournal restarted = world.journal("b");
    Running<EventEnvelope> byTag = world.run("b", restarted.currentEventsByTag(TAG, noOffset()));

    for (int i = 0; i < 20; i++) {
      world.run("b", restarted.eventsByTag(TAG, noOffset()));
    }
    cluster.elapse(Duration.ofMillis(100));

    var bySlices = restarted.currentEventsBySlices("Order", 0, 767, noOffset());
    Running<Object> ofOthers = world.run("b", bySlices.map(next -> next.event()));
    cluster.await("the others", Duration.ofSeconds(1), ofOthers.ended());
    assertThat(ofOthers.items()).containsExactly("one", "two");
    cluster.elapse(Duration.ofSeconds(12));
    assertThat(byTag.items()).isEmpty();
    cluster.crash("a");
    cluster.start("a");
    cluster.await("the query", LIMIT, byTag.ended());
    assertThat(byTag.items()).hasSize(2);
  }

  @Test
  void a_partition_is_read_at_most_two_pages_ahead() {
    for (int partition : List.of(0, 1)) {
      world.store(
          idIn("Order", partition), TAG, Collections.nCopies(30, "x").toArray(String[]::new));
    }
    ActorSystem<?> system = cluster.system("b");
    JournalClients clients = JournalGroup.of(system).clients();
    List<JournalClient> reads = new ArrayList<>();
    PagedQuery<StampedEvent> query =
        PagedQuery.byStamps(
            TAG,
            Topic.events(StampSelection.tag(TAG)),
            QueryStart.BEGINNING,
            (client, after, upTo, max, consistency) -> {
              reads.add(client);
              return client.events(StampSelection.tag(TAG), after, upTo, max, consistency);
            });
    QuerySettings settings = new QuerySettings(3, 2, Duration.ZERO);
    JournalPages pages = new JournalPages(clients, settings, system.executionContext());

    world.all("b", pages.byStamps(query, 0, 511, StampedEvent::stamp, QueryMode.LIVE).take(27));

    assertThat(reads).filteredOn(clients.all().get(1)::equals).hasSize(2);
  }

  @Test
  void an_offset_is_refused_only_if_it_is_ahead_of_the_clocks_of_all_partitions() {
    storeAhead(0, "ahead");
    Offset ahead =
        world.all("b", journal.currentEventsBySlices("Order", 0, 255, noOffset())).get(0).offset();
    var ofOthers = journal.currentEventsBySlices("Order", 512, 1023, ahead);
    assertThat(world.all("b", ofOthers)).isEmpty();
    store(3, "later");
    assertThat(world.all("b", ofOthers)).hasSize(1);

    Offset unknown = Offset.sequence(Long.MAX_VALUE);
    assertThat(reasonOf(world.run("b", journal.eventsByTag(TAG, unknown))))
        .isEqualTo(Reason.UNKNOWN_OFFSET);
  }

  @Test
  void new_events_follow_existing_offsets_when_one_partition_is_restored_to_an_older_state()
      throws IOException {
    Running<EventEnvelope> live = world.run("b", journal.eventsByTag(TAG, noOffset()));
    backUp(0);
    storeAhead(1, "ahead");
    world.awaitSize(live.items(), 1);
    restoreWithOlder(0);
    assertThat(reasonOf(live)).isEqualTo(Reason.EPOCH_CHANGED);
    restartClient();
    store(0, "new");

    assertThat(current(live.items().get(0).offset()))
        .map(EventEnvelope::event)
        .containsExactly("new");
  }

  @Test
  void an_offset_is_valid_although_another_partition_lost_that_time_range_in_a_restore()
      throws IOException {
    backUp(0);
    store(1, "kept");
    Offset offset = current(noOffset()).get(0).offset();
    restoreWithOlder(0);
    restartClient();
    store(0, "new");

    assertThat(current(offset)).map(EventEnvelope::event).containsExactly("new");
  }

  @Test
  void an_offset_just_before_an_event_is_valid_although_it_points_into_a_restored_partition()
      throws IOException {
    String first =
        Stream.iterate(0, i -> i + 1)
            .map(i -> "Order|" + i)
            .filter(id -> Stamps.sliceOf(id) == 256)
            .findFirst()
            .orElseThrow();
    backUp(0);
    world.store(first, TAG, "split");
    long stamp = ((Sequence) current(noOffset()).get(0).offset()).value();
    restoreWithOlder(0);
    restartClient();

    assertThat(current(Offset.sequence(stamp - 1))).hasSize(1);
  }

  @Test
  void a_restored_partition_serves_although_another_one_does_not_answer() throws IOException {
    backUp(0);
    restoreWithOlder(0);
    world.ask("a", system -> RaftJournal.get(system).whenReady(LIMIT));
    world.ask("a", system -> member(3).stop(LIMIT));
    restartClient();
    store(0, "new");

    var ofFirst = world.journal("b").currentEventsBySlices("Order", 0, 255, noOffset());
    assertThat(world.all("b", ofFirst)).hasSize(1);
  }

  @Test
  void a_projection_gets_new_events_after_its_partition_is_restored_to_an_older_state()
      throws IOException {
    int source = (FOUR.ofId("pekko-raft-projection|orders|key") + 1) % 4;
    List<Object> handled = new ArrayList<>();
    backUp(source);
    storeAhead(source, "lost");
    project(source, handled);
    restoreWithOlder(source);
    restartClient();
    store(source, "new");
    project(source, handled);

    assertThat(handled).containsExactly("lost", "new");
  }

  @Test
  void a_restore_omits_a_partition_only_if_the_backup_files_are_listed_explicitly()
      throws IOException {
    List<Path> files = List.of(backUp(0), backUp(1), backUp(3));

    assertThatThrownBy(() -> BackedUpGroups.of(List.of(directory), why -> {}))
        .hasMessageContaining("[journal-2-of-4]");
    assertThat(BackedUpGroups.of(files, why -> {}).describe())
        .anyMatch(line -> line.startsWith("lost: all of the partition 'journal-2-of-4'"));
  }

  private void project(int partition, List<Object> handled) {
    RaftProjection<Offset, ?> projection =
        cluster.on(
            "b",
            system ->
                RaftProjection.atLeastOnce(
                    ProjectionId.of("orders", "key"),
                    EventSourcedProvider.eventsBySlices(
                        system,
                        RaftReadJournal.IDENTIFIER,
                        "Order",
                        partition * 256,
                        partition * 256 + 255),
                    () ->
                        Handler.fromFunction(next -> {
                          handled.add(next.event());
                          return CompletableFuture.completedFuture(Done.done());
                        })));
    cluster.on("b", system -> system.systemActorOf(projection.behavior(), "p", Props.empty()));
    cluster.elapse(Duration.ofSeconds(2));
    assertThat(world.find("b", projection::storedOffset)).isPresent();
  }

  private Path backUp(int partition) {
    return world.backUp(partition, directory);
  }

  /** Restores one partition from its earlier backup, and the others as they are now. */
  private void restoreWithOlder(int partition) throws IOException {
    IntStream.range(0, 4).filter(other -> other != partition).forEach(this::backUp);
    world.restore(
        IntStream.range(0, 4).mapToObj(it -> directory.resolve(it + ".backup")).toList(),
        directory);
  }

  private void restartClient() {
    cluster.crash("b");
    cluster.start("b");
  }

  private Reason reasonOf(Running<?> query) {
    return ((JournalQueryException) world.failureOf(query.ended())).reason();
  }

  private RaftMember member(int partition) {
    return RaftJournal.get(cluster.system("a")).members().get(partition);
  }

  private long logEntries() {
    return IntStream.range(0, 4)
        .mapToLong(it -> world.ask("a", system -> member(it).status()).commitIndex())
        .sum();
  }

  private List<EventEnvelope> current(Offset offset) {
    return world.all("b", world.journal("b").currentEventsByTag(TAG, offset));
  }

  private void store(int partition, String event) {
    world.store(idIn("Order", partition), TAG, event);
  }

  /**
   * Stores an id's first event through a new client, which has not yet seen the journal's clock.
   */
  private void storeElsewhere(int partition, String event) {
    String id = idIn("Single", partition);
    var first = new EntityEvent(1, "w", "", world.serialize(event), null, List.of(TAG), 7);
    JournalClients own = cluster.on("b", system -> JournalGroup.of(system).separateClients());
    world.ask("b", system -> own.of(id).write(id, 0, List.of(first)).thenApply(done -> true));
  }

  /**
   * Stores an event while the clocks of all nodes are an hour ahead. If only the client's clock
   * were ahead, the journal would not adopt the client's time.
   */
  private void storeAhead(int partition, String event) {
    setClocksAhead(Duration.ofHours(1));
    store(partition, event);
    setClocksAhead(Duration.ZERO);
  }

  private void setClocksAhead(Duration error) {
    cluster.names().forEach(node -> cluster.machine(node).setTimeOfDayError(error));
    cluster.elapse(Duration.ofMillis(1_100));
  }

  private static String idIn(String type, int partition) {
    return QueryCluster.idIn(FOUR, type, partition);
  }
}
