package io.pekkoraft.bench;

import static io.pekkoraft.bench.GrowingNode.PATIENCE;

import io.pekkoraft.failover.compare.Ratio;
import io.pekkoraft.journal.RaftJournal;
import io.pekkoraft.journal.RaftProjection;
import io.pekkoraft.journal.RaftReadJournal;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.persistence.query.typed.EventEnvelope;
import org.apache.pekko.projection.ProjectionId;
import org.apache.pekko.projection.eventsourced.javadsl.EventSourcedProvider;
import org.apache.pekko.projection.javadsl.Handler;

/**
 * Measures the journal with a usual workload and with one that is ten times as large. Each
 * measurement runs on a new node.
 */
final class Tenfold {
  private static final int EVENTS_OF_A_WRITE = 1000;
  private static final int LIVE_ROUNDS = 3;
  private static final int PROJECTED_ENTITIES = 1000;

  private interface Scenario {
    /** Prepares a node, and returns the work to be timed. */
    Runnable prepare(GrowingNode node, int size);
  }

  private record Cost(long millis, long heapMib) {}

  private final Options options;
  private final List<String> rows = new ArrayList<>();

  Tenfold(Options options) {
    this.options = options;
  }

  void run() throws IOException {
    int entities = options.size();
    row("entities", entities, (node, size) -> () -> node.appendToEach(size, 1));
    row("events of an entity", entities / 100 * EVENTS_OF_A_WRITE, Tenfold::recovery);
    row("live queries", entities / 10, Tenfold::liveQueries);
    row("projections", Math.max(1, entities / 500), Tenfold::projections);
    row("events in a backup", entities / 25 * EVENTS_OF_A_WRITE, Tenfold::backup);
    System.out.println("| | Size | Time s | Tenfold s | Ratio | Heap MiB | Tenfold MiB |");
    System.out.println("| --- | ---: | ---: | ---: | ---: | ---: | ---: |");
    rows.forEach(System.out::println);
  }

  /**
   * Measures the usual size last. On a cold JVM it would be slower, and the ratio of the tenfold
   * time to the usual time would look too good.
   */
  private void row(String name, int size, Scenario scenario) throws IOException {
    System.out.println("Measuring " + name + " ...");
    var unusedWarmUp = measure(scenario, size);
    Cost large = measure(scenario, 10 * size);
    Cost usual = measure(scenario, size);
    rows.add(
        String.format(
            "| %s | %,d | %.3f | %.3f | %s | %d | %d |",
            name,
            size,
            usual.millis() / 1e3,
            large.millis() / 1e3,
            Ratio.of(large.millis(), usual.millis()),
            usual.heapMib(),
            large.heapMib()));
  }

  private Cost measure(Scenario scenario, int size) throws IOException {
    Path directory = Files.createTempDirectory(options.directory().toAbsolutePath(), "node");
    try (GrowingNode node = new GrowingNode(directory, options.settings())) {
      Runnable work = scenario.prepare(node, size);
      long startNanos = System.nanoTime();
      work.run();
      long millis = Math.round((System.nanoTime() - startNanos) / 1e6);
      var memory = ManagementFactory.getMemoryMXBean();
      memory.gc();
      return new Cost(millis, memory.getHeapMemoryUsage().getUsed() >> 20);
    } finally {
      ClusterBenchmark.delete(directory);
    }
  }

  private static Runnable recovery(GrowingNode node, int events) {
    for (int written = 0; written < events; written += EVENTS_OF_A_WRITE) {
      node.appendToEach(1, EVENTS_OF_A_WRITE);
    }
    return () -> {
      ActorRef<GrowingNode.Append> entity =
          node.system.systemActorOf(new GrowingNode.Writer(0), "recovered", Props.empty());
      CompletionStage<Integer> reply =
          AskPattern.ask(
              entity, to -> new GrowingNode.Append(0, to), PATIENCE, node.system.scheduler());
      int recovered = reply.toCompletableFuture().join();
      if (recovered != events) {
        throw new IllegalStateException(recovered + " of " + events + " events were recovered");
      }
    };
  }

  /** Each query follows one entity, and gets a stored event and then some new ones. */
  private static Runnable liveQueries(GrowingNode node, int queries) {
    node.appendToEach(queries, 1);
    Semaphore delivered = new Semaphore(0);
    return () -> {
      for (int i = 0; i < queries; i++) {
        var unused =
            RaftReadJournal.get(node.system)
                .eventsByPersistenceId(GrowingNode.idOf(i).id(), 1, Long.MAX_VALUE)
                .log("live query") // reports a failure
                .runForeach(event -> delivered.release(), node.system);
      }
      follow(node, queries, delivered, queries);
    };
  }

  /** Each projection handles all events. */
  private static Runnable projections(GrowingNode node, int projections) {
    node.appendToEach(PROJECTED_ENTITIES, 1);
    Semaphore delivered = new Semaphore(0);
    Handler<EventEnvelope<byte[]>> handler =
        new Handler<>() {
          @Override
          public CompletionStage<Done> process(EventEnvelope<byte[]> envelope) {
            delivered.release();
            return CompletableFuture.completedFuture(Done.done());
          }
        };
    return () -> {
      for (int i = 0; i < projections; i++) {
        var source =
            EventSourcedProvider.<byte[]>eventsBySlices(
                node.system, RaftReadJournal.IDENTIFIER, GrowingNode.TYPE.name(), 0, 1023);
        var projection =
            RaftProjection.atLeastOnce(ProjectionId.of("view-" + i, "all"), source, () -> handler);
        node.system.systemActorOf(projection.behavior(), "view-" + i, Props.empty());
      }
      follow(node, PROJECTED_ENTITIES, delivered, projections * PROJECTED_ENTITIES);
    };
  }

  private static void follow(GrowingNode node, int entities, Semaphore delivered, int perRound) {
    await(delivered, perRound);
    for (int round = 0; round < LIVE_ROUNDS; round++) {
      node.appendToEach(entities, 1);
      await(delivered, perRound);
    }
  }

  private static void await(Semaphore delivered, int events) {
    try {
      if (!delivered.tryAcquire(events, PATIENCE.toSeconds(), TimeUnit.SECONDS)) {
        throw new IllegalStateException(
            delivered.availablePermits() + " of " + events + " events were delivered");
      }
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  private static Runnable backup(GrowingNode node, int events) {
    node.appendToEach(events / EVENTS_OF_A_WRITE, EVENTS_OF_A_WRITE);
    return () ->
        RaftJournal.get(node.system)
            .member()
            .orElseThrow()
            .incrementalBackup(node.directory.resolve("journal.backup"), PATIENCE)
            .toCompletableFuture()
            .join();
  }
}
