package io.pekkoraft.journal.query;

import static org.apache.pekko.persistence.query.Offset.noOffset;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static scala.jdk.javaapi.FutureConverters.asJava;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.pekkoraft.journal.JournalQueryException;
import io.pekkoraft.journal.JournalQueryException.Reason;
import io.pekkoraft.journal.RaftJournal;
import io.pekkoraft.journal.RaftReadJournal;
import io.pekkoraft.journal.protocol.SerializedValue;
import io.pekkoraft.journal.query.QueryCluster.Running;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.UUID;
import java.util.stream.IntStream;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.persistence.journal.EventSeq;
import org.apache.pekko.persistence.journal.ReadEventAdapter;
import org.apache.pekko.persistence.query.DeletedDurableState;
import org.apache.pekko.persistence.query.DurableStateChange;
import org.apache.pekko.persistence.query.EventEnvelope;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.PersistenceQuery;
import org.apache.pekko.persistence.query.Sequence;
import org.apache.pekko.persistence.query.UpdatedDurableState;
import org.apache.pekko.persistence.state.DurableStateStoreRegistry;
import org.apache.pekko.stream.javadsl.Source;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;
import scala.Option;

/** Tests all queries on a healthy journal. Node d has no member. */
@ExtendWith(QuietLog.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("pekko-internals")
@Tag("slow")
class ReadJournalTest {
  private static final String LISTED =
      """
      pekko-raft.node.members = [
        { id = a, host = a, port = 2551 }
        { id = b, host = b, port = 2551 }
        { id = c, host = c, port = 2551 }
      ]
      """;

  /** Splits an event with the manifest "words" into one event per word. */
  public static final class Words implements ReadEventAdapter {
    @Override
    public EventSeq fromJournal(Object event, String manifest) {
      if (!manifest.equals("words")) {
        return EventSeq.single(event);
      }
      return event.equals("")
          ? EventSeq.empty()
          : EventSeq.create((Object[]) event.toString().split(" ", -1));
    }
  }

  private final QueryCluster world =
      new QueryCluster(
          QueryCluster.kit()
              .processes(4)
              .config("b", "pekko-raft.journal.query.deleted-states-by-slices = off")
              .config(
                  """
                  pekko-raft.journal.events {
                    event-adapters.words = "%s"
                    event-adapter-bindings { "java.lang.String" = words }
                  }
                  """
                      .formatted(Words.class.getName()))
              .config("a", LISTED)
              .config("b", LISTED)
              .config("c", LISTED)
              .config("d", LISTED + "pekko-raft.node { id = \"\", data-dir = \"\" }"));
  private final RaftReadJournal journal = world.journal("a");

  @AfterAll
  void stop() {
    world.close();
  }

  private List<Object> events(String at, Source<EventEnvelope, ?> source) {
    return world.all(at, source.map(EventEnvelope::event));
  }

  @Test
  void a_query_by_id_includes_both_ends_of_its_range_of_sequence_numbers() {
    world.store("range", "", "1", "2", "3", "4", "5", "6", "7", "8");
    assertThat(events("a", journal.currentEventsByPersistenceId("range", -5, Long.MAX_VALUE)))
        .containsExactly("1", "2", "3", "4", "5", "6", "7", "8");
    assertThat(events("a", journal.eventsByPersistenceId("range", 2, 6)))
        .containsExactly("2", "3", "4", "5", "6");
    assertThat(events("a", journal.eventsByPersistenceId("range", 20, 19))).isEmpty();
    assertThat(events("a", journal.currentEventsByPersistenceId("range", 9, 20))).isEmpty();
    assertThat(events("a", journal.currentEventsByPersistenceId("nobody", 0, 20))).isEmpty();

    Running<Object> live =
        world.run("a", journal.eventsByPersistenceId("range", 10, 11).map(EventEnvelope::event));
    Running<Object> first =
        world.run("a", journal.eventsByPersistenceId("later", 0, 1).map(EventEnvelope::event));
    world.store("range", "", "9", "10");
    world.store("range", "", "11", "12");
    world.store("later", "", "1");
    world.cluster.await("the end", QueryCluster.LIMIT, live.ended());
    world.cluster.await("the end", QueryCluster.LIMIT, first.ended());
    assertThat(live.items()).containsExactly("10", "11");
    assertThat(first.items()).containsExactly("1");
  }

  @Test
  void deleted_events_are_omitted_but_their_id_and_sequence_number_and_offset_stay_valid() {
    Running<String> ids = world.run("a", journal.persistenceIds());
    world.store("deleted", "deleted", "1", "2");
    world.store("deleted", "deleted", "3");
    Offset first =
        world.all("a", journal.currentEventsByTag("deleted", noOffset())).get(0).offset();
    world.ask("b", system -> QueryCluster.client(system).deleteTo("deleted", 2).thenApply(x -> 1));
    assertThat(events("a", journal.currentEventsByTag("deleted", first))).containsExactly("3");

    world.ask("b", system -> QueryCluster.client(system).deleteTo("deleted", 3).thenApply(x -> 1));
    assertThat(events("a", journal.eventsByPersistenceId("deleted", 0, 3))).isEmpty();
    assertThat(world.find("a", s -> journal.currentLastSequenceNumberByPersistenceId("deleted")))
        .contains(3L);
    assertThat(world.find("a", s -> journal.currentLastSequenceNumberByPersistenceId("nobody")))
        .isEmpty();
    world.cluster.await("the id", QueryCluster.LIMIT, () -> ids.items().contains("deleted"));
    assertThat(world.all("a", journal.currentPersistenceIds()))
        .doesNotHaveDuplicates()
        .endsWith("deleted")
        .isEqualTo(ids.items());
  }

  @Test
  void a_live_query_gets_a_new_event_at_once_whether_or_not_its_node_has_a_member() {
    List<Running<EventEnvelope>> streams = new ArrayList<>();
    for (String at : world.cluster.names()) {
      streams.add(world.run(at, world.journal(at).eventsByTag("pushed", noOffset())));
    }
    for (int count = 1; count <= 3; count++) {
      world.cluster.elapse(Duration.ofMillis(4321));
      world.store("pushed", "pushed", "event");
      world.cluster.elapse(Duration.ofMillis(50));
      for (Running<EventEnvelope> stream : streams) {
        assertThat(stream.items()).hasSize(count);
      }
    }
  }

  @Test
  void ranges_of_slices_divide_the_events_of_an_entity_type() {
    List<String> ids = IntStream.range(0, 12).mapToObj(i -> "Sliced|" + i * 7919).toList();
    ids.forEach(id -> world.store(id, "", id));
    world.store("SlicedToo|1", "", "other");
    List<String> found = new ArrayList<>();
    for (Pair<Integer, Integer> range : journal.sliceRanges(4)) {
      var query =
          journal.<String>currentEventsBySlices(
              "Sliced", range.first(), range.second(), noOffset());
      for (var envelope : world.all("a", query)) {
        assertThat(envelope.slice())
            .isBetween(range.first(), range.second())
            .isEqualTo(journal.sliceForPersistenceId(envelope.persistenceId()));
        assertThat(envelope.entityType()).isEqualTo("Sliced");
        found.add(envelope.event());
      }
    }
    assertThat(found).containsExactlyInAnyOrderElementsOf(ids);
  }

  @Test
  void a_single_event_can_be_loaded_and_its_timestamp_matches_its_offset() {
    world.store("Single|1", "", "", world.serialize("meta"), List.of(world.serialize("event")));
    RaftReadJournal timed = world.journal("c");
    var delivered = world.all("c", timed.eventsBySlices("Single", 0, 1023, noOffset()).take(1));
    var loaded = world.ask("c", system -> timed.loadEnvelope("Single|1", 1));
    assertThat(delivered).containsExactly(loaded);
    assertThat(loaded.getEventMetaData()).contains("meta");
    assertThat(loaded.timestamp()).isEqualTo(7);
    assertThat(world.find("c", system -> timed.timestampOf("Single|1", 1)))
        .contains(TimestampOffsets.timeOf(loaded.offset()));
    assertThat(world.find("c", system -> timed.timestampOf("Single|1", 2))).isEmpty();
    assertThat(world.failureOf(world.cluster.on("c", system -> timed.loadEnvelope("Single|1", 0))))
        .isInstanceOf(NoSuchElementException.class);
  }

  @Test
  void a_reader_that_resumes_inside_an_event_that_an_adapter_has_split_misses_no_part_of_it() {
    List<SerializedValue> stored =
        List.of("one", "two three four", "", "five").stream().map(world::serialize).toList();
    world.store("split", "split", "words", null, stored);
    List<Object> all = List.of("one", "two", "three", "four", "five");
    List<EventEnvelope> envelopes = world.all("a", journal.currentEventsByTag("split", noOffset()));
    assertThat(envelopes).extracting(EventEnvelope::event).isEqualTo(all);
    assertThat(envelopes)
        .map(envelope -> events("a", journal.currentEventsByTag("split", envelope.offset())))
        .isEqualTo(IntStream.of(1, 1, 1, 4, 5).mapToObj(from -> all.subList(from, 5)).toList());
    assertThat(world.failureOf(world.cluster.on("a", system -> journal.loadEnvelope("split", 2))))
        .hasMessageContaining("makes 3 events");
  }

  @Test
  void a_plain_time_as_the_offset_selects_the_events_from_then_on() {
    world.store("timed", "timed", "before", "at", "after");
    Instant time = world.ask("a", system -> journal.timestampOf("timed", 2)).orElseThrow();
    assertThat(events("a", journal.currentEventsByTag("timed", Offset.timestamp(time))))
        .containsExactly("at", "after");
    assertThat(events("a", journal.currentEventsByTag("timed", Offset.timestamp(Instant.MIN))))
        .hasSize(3);
    Offset tomorrow = Offset.timestamp(time.plus(Duration.ofDays(1)));
    assertThat(events("a", journal.currentEventsByTag("timed", tomorrow))).isEmpty();
  }

  @Test
  void an_offset_that_the_journal_cannot_have_given_out_is_refused() {
    world.store("wrong", "wrong", "event");
    Offset last = world.all("a", journal.currentEventsByTag("wrong", noOffset())).get(0).offset();
    for (long ahead : List.of(((Sequence) last).value() + 1024, Long.MAX_VALUE)) {
      assertFails(
          world.run("a", journal.eventsByTag("wrong", Offset.sequence(ahead))),
          Reason.UNKNOWN_OFFSET);
    }
    for (Offset offset :
        List.of(
            Offset.sequence(-1),
            Offset.timestamp(Instant.MAX),
            Offset.timeBasedUUID(UUID.fromString("00000000-0000-1000-8000-000000000000")))) {
      assertThatIllegalArgumentException()
          .isThrownBy(() -> journal.eventsByTag("wrong", offset))
          .withMessageContaining("Offset.noOffset()");
    }
    assertThatIllegalArgumentException()
        .isThrownBy(() -> journal.eventsBySlices("Cart", 0, 1024, noOffset()));
    assertThatIllegalArgumentException().isThrownBy(() -> journal.eventsByPersistenceId("", 0, 1));
  }

  @Test
  void an_unreadable_event_fails_the_stream_after_the_events_before_it() {
    SerializedValue unknown = new SerializedValue(987654, "", new byte[1]);
    world.store("broken", "broken", "", null, List.of(world.serialize("fine"), unknown));
    Running<EventEnvelope> stream = world.run("a", journal.eventsByTag("broken", noOffset()));
    assertFails(stream, Reason.UNREADABLE_VALUE);
    assertThat(world.failureOf(stream.ended())).hasMessageContaining("number 2 of 'broken'");
    assertThat(stream.items()).extracting(EventEnvelope::event).containsExactly("fine");
  }

  private void assertFails(Running<?> stream, Reason reason) {
    assertThat(world.failureOf(stream.ended()))
        .isInstanceOfSatisfying(
            JournalQueryException.class, failure -> assertThat(failure.reason()).isEqualTo(reason));
  }

  @Test
  void changes_of_durable_state_are_delivered_by_tag_and_by_slices_with_deletions() {
    JavaStateQueries<String> store = stateStore("c");
    Running<DurableStateChange<String>> live = world.run("c", store.changes("stock", noOffset()));
    world.ask("c", system -> store.upsertObject("Stock|1", 1, "old", "stock"));
    world.ask("c", system -> store.upsertObject("Stock|2", 1, "other", "stock"));
    world.ask("c", system -> store.upsertObject("Stock|3", 1, "untagged", ""));
    world.awaitSize(live.items(), 2);
    world.ask("c", system -> store.upsertObject("Stock|1", 2, "new", "stock"));
    world.ask("c", system -> store.deleteObject("Stock|2", 2));
    world.awaitSize(live.items(), 4);

    assertThat(live.items())
        .map(ReadJournalTest::text)
        .containsExactly("old", "other", "new", "-2");
    assertThat(world.all("c", store.currentChanges("stock", live.items().get(2).offset())))
        .map(ReadJournalTest::text)
        .containsExactly("-2");
    assertThat(world.all("c", store.currentChangesBySlices("Stock", 0, 1023, noOffset())))
        .map(ReadJournalTest::text)
        .containsExactly("untagged", "new", "-2");
    assertThatIllegalArgumentException().isThrownBy(() -> store.changes("", noOffset()));

    JavaStateQueries<String> withoutDeletions = stateStore("b");
    assertThat(
            world.all("b", withoutDeletions.currentChangesBySlices("Stock", 0, 1023, noOffset())))
        .map(ReadJournalTest::text)
        .containsExactly("untagged", "new");
    assertThat(world.all("b", withoutDeletions.currentChanges("stock", noOffset()))).hasSize(2);
  }

  @SuppressWarnings("unchecked")
  private JavaStateQueries<String> stateStore(String at) {
    return world.cluster.on(
        at,
        system ->
            DurableStateStoreRegistry.get(system)
                .getDurableStateStoreFor(JavaStateQueries.class, RaftJournal.STATE_PLUGIN_ID));
  }

  private static String text(DurableStateChange<String> change) {
    return change instanceof UpdatedDurableState<String> updated
        ? updated.value()
        : "-" + ((DeletedDurableState<String>) change).revision();
  }

  @Test
  void the_scala_api_delivers_the_same_results() {
    world.store("Scala|1", "scala", "1", "2");
    world.ask("a", system -> stateStore("a").upsertObject("Scala|1", 1, "state", "scala"));
    io.pekkoraft.journal.scaladsl.RaftReadJournal twin =
        PersistenceQuery.get(world.cluster.system("a")).readJournalFor(RaftReadJournal.IDENTIFIER);
    assertThat(events("a", twin.currentEventsByTag("scala", noOffset()).asJava()))
        .containsExactly("1", "2");
    assertThat(events("a", twin.eventsByPersistenceId("Scala|1", 2, 2).asJava()))
        .containsExactly("2");
    assertThat(world.all("a", twin.currentEventsBySlices("Scala", 0, 1023, noOffset()).asJava()))
        .hasSize(2);
    Option<Object> last =
        world.ask("a", system -> asJava(twin.currentLastSequenceNumberByPersistenceId("Scala|1")));
    assertThat(last.get()).isEqualTo(2L);
    ScalaStateQueries<String> states =
        DurableStateStoreRegistry.get(world.cluster.system("a"))
            .durableStateStoreFor(RaftJournal.STATE_PLUGIN_ID);
    assertThat(world.all("a", states.currentChanges("scala", noOffset()).asJava()))
        .map(ReadJournalTest::text)
        .containsExactly("state");
  }

  @Test
  void the_error_names_the_invalid_setting() {
    Config defaults = ConfigFactory.defaultReference().getConfig(QuerySettings.PATH);
    for (String wrong :
        List.of(
            "offsets = uuid",
            "page-size = 0",
            "concurrent-reads = 0",
            "pause-after-empty-read = -1s")) {
      assertThatThrownBy(
              () -> QuerySettings.of(ConfigFactory.parseString(wrong).withFallback(defaults)))
          .hasMessageContaining(QuerySettings.PATH + "." + wrong.substring(0, wrong.indexOf(' ')));
    }
  }
}
