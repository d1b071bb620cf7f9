package io.pekkoraft.journal.client;

import static io.pekkoraft.api.ReadConsistency.linearizable;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.journal.client.JournalProcesses.Caller;
import io.pekkoraft.journal.protocol.EntityEvent;
import io.pekkoraft.journal.protocol.JournalPage;
import io.pekkoraft.journal.protocol.SerializedValue;
import io.pekkoraft.journal.protocol.StampSelection;
import io.pekkoraft.journal.protocol.Stamps;
import io.pekkoraft.journal.protocol.Topic;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;

/** Tests which live queries a write wakes on a client-only node. The tests share one group. */
@ExtendWith(QuietLog.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("slow")
class TopicWatchTest {
  private static final JournalClientSettings SETTINGS =
      JournalClientSettings.of(Duration.ofSeconds(10), 1 << 20);
  private static final SerializedValue VALUE = new SerializedValue(1, "", new byte[0]);

  private final JournalProcesses group = new JournalProcesses();
  private final Caller writer = group.new Caller("a", SETTINGS);

  @AfterAll
  void stop() {
    group.cluster.close();
  }

  /** The waiting queries of one client, by name. */
  private final class Waits {
    final Caller caller = group.new Caller("d", SETTINGS);
    private final Map<String, CompletableFuture<Void>> waits = new LinkedHashMap<>();

    JournalPage<?> read() {
      return caller.call(client -> client.persistenceIds(0, 0, 1, linearizable()));
    }

    void add(String name, Topic topic, JournalPage<?> after) {
      waits.put(name, caller.start(it -> it.awaitWrite(topic, after.index(), after.epoch())));
    }

    /** Removes the queries that wake within 300 ms, and returns their names. */
    List<String> woken() {
      group.cluster.elapse(Duration.ofMillis(300));
      List<String> woken =
          waits.entrySet().stream()
              .filter(it -> it.getValue().isDone())
              .map(Map.Entry::getKey)
              .toList();
      woken.forEach(name -> Objects.requireNonNull(waits.remove(name)).join());
      return woken;
    }
  }

  private void write(String id, long number, List<String> tags) {
    EntityEvent event = new EntityEvent(number, "w", "", VALUE, null, tags, 0);
    writer.call(client -> client.write(id, number - 1, List.of(event)));
  }

  @Test
  void a_write_wakes_only_the_queries_of_its_id_its_tags_and_its_slice() {
    write("Cart|1", 1, List.of());
    int slice = Stamps.sliceOf("Cart|1");
    Waits waits = new Waits();
    JournalPage<?> page = waits.read();
    waits.add("id", Topic.eventsOf("Cart|1"), page);
    waits.add("other id", Topic.eventsOf("Cart|2"), page);
    waits.add("tag", Topic.events(StampSelection.tag("red")), page);
    waits.add("other tag", Topic.events(StampSelection.tag("blue")), page);
    waits.add("slice", Topic.events(StampSelection.slices("Cart", slice, slice)), page);
    waits.add("lower slices", Topic.events(StampSelection.slices("Cart", 0, slice - 1)), page);
    waits.add("other type", Topic.events(StampSelection.slices("Order", 0, 1023)), page);
    waits.add("new ids", Topic.newIds(), page);
    waits.add("state tag", Topic.states(StampSelection.tag("red")), page);
    waits.add("state slice", Topic.states(StampSelection.slices("Cart", slice, slice)), page);

    write("Cart|1", 2, List.of("red"));
    assertThat(waits.woken()).containsExactly("id", "tag", "slice");
    writer.call(client -> client.upsertState("Cart|1", 1, VALUE, "red"));
    assertThat(waits.woken()).containsExactly("state tag", "state slice");
    write("new", 1, List.of());
    assertThat(waits.woken()).containsExactly("new ids");
  }

  @Test
  void a_query_that_starts_waiting_late_is_woken_by_writes_since_its_last_read() {
    write("late", 1, List.of());
    Waits waits = new Waits();
    JournalPage<?> older = waits.read();
    write("before the watch", 1, List.of());
    JournalPage<?> page = waits.read();
    waits.add("first", Topic.eventsOf("never"), page);
    write("late", 2, List.of());
    assertThat(waits.woken()).isEmpty();

    waits.add("written", Topic.eventsOf("late"), page);
    waits.add("idle", Topic.eventsOf("idle"), page);
    waits.add("older", Topic.eventsOf("before the watch"), older);
    waits.add("has read it", Topic.eventsOf("late"), waits.read());
    assertThat(waits.woken()).containsExactly("written", "older");
  }

  @Test
  void a_query_is_woken_if_more_ids_and_tags_were_written_than_a_member_can_remember() {
    Waits waits = new Waits();
    waits.add("forgotten", Topic.eventsOf("many"), waits.read());

    write("many", 1, IntStream.range(0, 9000).mapToObj(n -> "t" + n).toList());
    assertThat(waits.woken()).containsExactly("forgotten");
  }
}
