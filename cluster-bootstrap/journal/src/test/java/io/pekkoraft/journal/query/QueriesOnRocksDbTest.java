package io.pekkoraft.journal.query;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.cluster.Systems;
import io.pekkoraft.journal.RaftJournal;
import io.pekkoraft.journal.RaftReadJournal;
import io.pekkoraft.journal.client.JournalClient;
import io.pekkoraft.journal.plugin.Payloads;
import io.pekkoraft.journal.protocol.EntityEvent;
import io.pekkoraft.journal.protocol.SerializedValue;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.stream.javadsl.Sink;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Many live queries with real threads, sockets and files. */
@Tag("slow")
class QueriesOnRocksDbTest {
  private static final Duration LIMIT = Duration.ofSeconds(90);
  private static final int ENTITIES = 40;
  private static final int EVENTS = 30;
  private static final String CONFIG =
      """
      include classpath("pekko-raft-journal.conf")
      pekko-raft.election-timeout = 2 s
      pekko-raft.request-timeout = 60 s
      """;

  @Test
  void queries_beyond_the_limit_on_concurrent_reads_deliver_each_event_once(@TempDir Path directory)
      throws Exception {
    try (Systems systems = new Systems(directory, "a", "b")) {
      ActorSystem<?> writer = systems.start("a", CONFIG);
      ActorSystem<?> reader = systems.start("b", CONFIG);
      await(RaftJournal.get(writer).whenReady(LIMIT));
      RaftReadJournal journal = RaftReadJournal.get(reader);
      List<String> bySlices = Collections.synchronizedList(new ArrayList<>());
      for (Pair<Integer, Integer> range : journal.sliceRanges(64)) {
        var unused =
            journal
                .eventsBySlices("Item", range.first(), range.second(), Offset.noOffset())
                .runForeach(
                    next -> bySlices.add(next.persistenceId() + "/" + next.sequenceNr()), reader);
      }
      var live =
          journal
              .eventsByTag("item", Offset.noOffset())
              .take(ENTITIES * EVENTS)
              .runWith(Sink.seq(), reader);

      List<CompletionStage<?>> writes = new ArrayList<>();
      for (int entity = 0; entity < ENTITIES; entity++) {
        writes.add(writeEvents(writer, "Item|" + entity * 7919));
      }
      for (CompletionStage<?> write : writes) {
        await(write);
      }

      var stored =
          await(journal.currentEventsByTag("item", Offset.noOffset()).runWith(Sink.seq(), reader));
      assertThat(stored).hasSize(ENTITIES * EVENTS).isEqualTo(await(live));
      Systems.await("the queries by slices", () -> bySlices.size() >= stored.size());
      assertThat(bySlices).doesNotHaveDuplicates().hasSameSizeAs(stored);
    }
  }

  private static CompletionStage<?> writeEvents(ActorSystem<?> system, String id) {
    JournalClient client = QueryCluster.client(system);
    SerializedValue payload =
        new Payloads((ExtendedActorSystem) system.classicSystem()).serialize("event").join();
    CompletionStage<?> written = CompletableFuture.completedFuture(null);
    for (int number = 1; number <= EVENTS; number++) {
      EntityEvent event = new EntityEvent(number, "w", "", payload, null, List.of("item"), 0);
      written =
          written.thenCompose(previous -> client.write(id, event.sequenceNr() - 1, List.of(event)));
    }
    return written;
  }

  private static <T> T await(CompletionStage<T> stage) throws Exception {
    return stage.toCompletableFuture().get(LIMIT.toSeconds(), SECONDS);
  }
}
