package io.pekkoraft.journal.query;

import static io.pekkoraft.journal.query.QueryCluster.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.journal.client.JournalClient;
import io.pekkoraft.journal.protocol.StampSelection;
import io.pekkoraft.journal.protocol.StampedEvent;
import io.pekkoraft.journal.protocol.Topic;
import io.pekkoraft.journal.query.QueryCluster.Running;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.Attributes;
import org.apache.pekko.stream.KillSwitches;
import org.apache.pekko.stream.SharedKillSwitch;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.SinkQueueWithCancel;
import org.apache.pekko.stream.javadsl.Source;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;

/** Counts the requests that query streams on node a send through the real journal client. */
@ExtendWith(QuietLog.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("slow")
class QueryDemandTest {
  private static final Duration PAUSE = Duration.ofMillis(500);

  private final QueryCluster world = new QueryCluster(QueryCluster.kit());
  private final ApplicationCluster cluster = world.cluster;
  private final List<CompletableFuture<?>> reads = new ArrayList<>();
  private final List<CompletableFuture<?>> waits = new ArrayList<>();
  private final JournalClient client = recording(QueryCluster.client(cluster.system("a")));
  private final QuerySettings settings = new QuerySettings(3, 2, PAUSE);
  private final ReadSlots slots =
      new ReadSlots(settings.concurrentReads(), cluster.system("a").executionContext());
  private SharedKillSwitch cancellation = KillSwitches.shared("cancellation");

  private JournalClient recording(JournalClient real) {
    return (JournalClient)
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {JournalClient.class},
            (proxy, method, arguments) -> {
              Object result = method.invoke(real, arguments);
              if (result instanceof CompletionStage<?> stage) {
                (method.getName().equals("awaitWrite") ? waits : reads)
                    .add(stage.toCompletableFuture());
              }
              return result;
            });
  }

  @BeforeEach
  void endEarlierStreams() {
    cancel();
    cancellation = KillSwitches.shared("cancellation");
    reads.clear();
    waits.clear();
  }

  @AfterAll
  void stop() {
    world.close();
  }

  private void cancel() {
    cluster.machine("a").run(cancellation::shutdown);
    cluster.elapse(Duration.ofMillis(10));
  }

  private Source<Long, NotUsed> numbers(String tag, QueryMode mode) {
    PagedQuery<StampedEvent> query =
        PagedQuery.byStamps(
            tag,
            Topic.events(StampSelection.tag(tag)),
            QueryStart.BEGINNING,
            (partition, after, upTo, max, consistency) ->
                partition.events(StampSelection.tag(tag), after, upTo, max, consistency));
    return Source.fromGraph(new PageStage<>(client, slots, settings, query, mode))
        .mapConcat(page -> page)
        .map(stored -> stored.event().sequenceNr())
        .via(cancellation.flow());
  }

  private void store(String tag, int count) {
    world.store(tag, tag, IntStream.range(0, count).mapToObj(i -> "e").toArray(String[]::new));
  }

  @Test
  void a_current_query_buffers_one_page_and_omits_events_written_after_its_start() {
    store("slow", 20);
    Sink<Long, SinkQueueWithCancel<Long>> sink =
        Sink.<Long>queue().addAttributes(Attributes.inputBuffer(1, 1));
    SinkQueueWithCancel<Long> queue =
        cluster.on("a", system -> numbers("slow", QueryMode.CURRENT).runWith(sink, system));
    cluster.elapse(Duration.ofSeconds(1));
    store("slow", 20);
    cluster.elapse(Duration.ofSeconds(15));
    assertThat(reads).hasSize(1);

    for (long number : LongStream.rangeClosed(1, 20).toArray()) {
      assertThat(world.find("a", system -> queue.pull())).contains(number);
    }
    assertThat(world.find("a", system -> queue.pull())).isEmpty();
  }

  @Test
  void a_query_at_a_lagging_member_waits_for_the_confirmed_events() {
    cluster.isolate("a");
    store("behind", 2);
    Running<Long> stream = world.run("a", numbers("behind", QueryMode.CURRENT));
    cluster.elapse(Duration.ofSeconds(1));
    cluster.heal();
    cluster.await("the end", LIMIT, stream.ended());
    assertThat(stream.items()).containsExactly(1L, 2L);
  }

  @Test
  void an_idle_query_reads_nothing_and_stops_waiting_when_cancelled() {
    Running<Long> stream = world.run("a", numbers("idle", QueryMode.LIVE));
    cluster.elapse(Duration.ofSeconds(15));
    assertThat(reads).hasSize(1);
    assertThat(waits).singleElement().matches(wait -> !wait.isDone());

    cancel();
    assertThat(waits).singleElement().matches(CompletableFuture::isCancelled);
    store("idle", 1);
    cluster.elapse(Duration.ofSeconds(1));
    assertThat(reads).hasSize(1);
    assertThat(stream.items()).isEmpty();
  }

  @Test
  void an_unrelated_write_does_not_make_a_query_read_again() {
    Running<Long> stream = world.run("a", numbers("rare", QueryMode.LIVE));
    for (int i = 0; i < 20; i++) {
      store("frequent", 1);
      cluster.elapse(PAUSE);
    }
    store("rare", 1);
    world.awaitSize(stream.items(), 1);
    assertThat(reads).hasSize(2);
  }

  @Test
  void queries_share_a_limit_on_reads_and_cancelled_ones_leave_the_queue() {
    store("many", 4);
    cluster.isolate("a");
    for (int i = 0; i < 10; i++) {
      world.run("a", numbers("many", QueryMode.LIVE));
    }
    cluster.elapse(Duration.ofMillis(100));
    assertThat(reads).hasSize(2);
    cancel();
    cluster.heal();
    cluster.await("the reads", LIMIT, () -> reads.stream().allMatch(CompletableFuture::isDone));
    cluster.elapse(Duration.ofSeconds(1));
    assertThat(reads).hasSize(2);

    cancellation = KillSwitches.shared("cancellation");
    IntStream.range(0, 10)
        .mapToObj(i -> world.run("a", numbers("many", QueryMode.LIVE)))
        .toList()
        .forEach(stream -> world.awaitSize(stream.items(), 4));
  }
}
