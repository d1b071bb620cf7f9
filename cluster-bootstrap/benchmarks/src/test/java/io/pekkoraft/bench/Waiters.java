package io.pekkoraft.bench;

import static io.pekkoraft.bench.EmbeddedSystems.join;
import static io.pekkoraft.bench.EmbeddedSystems.leaderOf;

import io.pekkoraft.api.Codec;
import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.api.TypedOutcome;
import io.pekkoraft.bench.TimersAndWatches.Add;
import io.pekkoraft.bench.TimersAndWatches.Count;
import io.pekkoraft.bench.TimersAndWatches.Counting;
import io.pekkoraft.cluster.DistantGroup;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.replicated.ReplicatedRef;
import io.pekkoraft.structures.RaftLock;
import io.pekkoraft.structures.RaftMap;
import io.pekkoraft.structures.RaftStructures;
import io.pekkoraft.structures.Structures;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.stream.KillSwitches;
import org.apache.pekko.stream.SharedKillSwitch;
import org.apache.pekko.stream.javadsl.Source;

/** Measures watches and locks at the leader, at a follower and at a remote client, in turns. */
final class Waiters implements AutoCloseable {
  private static final Duration LIMIT = Duration.ofSeconds(30);
  private static final Duration TURN = Duration.ofSeconds(1);
  private static final int TURNS = 5;
  private static final String VALUE = "v".repeat(256);

  private record Place(
      ActorSystem<Void> system, RaftStructures structures, ReplicatedRef<Long> counter) {
    RaftMap<String> map(String name) {
      return structures.map(name, Codec.text());
    }
  }

  private final PrintStream out;
  private final EmbeddedSystems systems;
  private final List<Place> members = new ArrayList<>();
  private final List<RaftGroup> shared = new ArrayList<>();
  private final Place client;

  Waiters(Path directory, PrintStream out) throws IOException {
    this.out = out;
    systems = new EmbeddedSystems(directory, TimersAndWatches.SERIALIZER);
    for (ActorSystem<Void> system : systems.members()) {
      PekkoRaft raft = PekkoRaft.get(system);
      Structures state = new Structures();
      shared.add(raft.start("shared", state));
      members.add(
          new Place(
              system,
              RaftStructures.of(system, shared.getLast(), state, LIMIT),
              raft.start(new Counting())));
    }
    ActorSystem<Void> system = systems.startClient();
    client =
        new Place(
            system,
            RaftStructures.of(system, DistantGroup.find(system, "shared"), LIMIT),
            PekkoRaft.get(system).connect(new Counting()));
  }

  void run(int idleWatches) {
    int ofMaps = leaderOf(shared.getFirst());
    int ofCounter = leaderOf(members.getFirst().counter.member());
    RaftMap<String> watched = members.get(ofMaps).map("watched");
    ReplicatedRef<Long> counter = members.get(ofCounter).counter;
    out.println("| A second | Leader | Follower | Remote client |\n| --- | ---: | ---: | ---: |");
    row(
        "Puts at the leader, each until a watcher has it",
        ofMaps,
        at -> heard(at, at.map("watched").watch("key"), () -> answer(watched.put("key", VALUE))));
    row(
        "The same with `ask` and a watched query",
        ofCounter,
        at -> heard(at, at.counter.watch(new Count(0)), () -> counter.ask(new Add())));
    row("Grants of a lock that 8 callers want", ofMaps, at -> grants(at.structures.lock("lock")));
    double alone =
        Turns.median(IntStream.range(0, TURNS).mapToDouble(i -> puts(watched)).toArray());
    row(
        "Percent of the puts of 64 callers (%,.0f) that remain beside %,d idle watches"
            .formatted(alone, idleWatches),
        ofMaps,
        at -> 100 * putsBeside(at, idleWatches, watched) / puts(watched));
  }

  /** Prints the medians of the turns, which follow as many turns to warm up. */
  private void row(String name, int leader, ToDoubleFunction<Place> measure) {
    List<Place> places =
        List.of(members.get(leader), members.get((leader + 1) % members.size()), client);
    double[][] results = new double[places.size()][TURNS];
    for (int turn = 0; turn < 2 * TURNS; turn++) {
      for (int place = 0; place < places.size(); place++) {
        results[place][turn % TURNS] = measure.applyAsDouble(places.get(place));
      }
    }
    out.printf(
        "| %s | %,.0f | %,.0f | %,.0f |%n",
        name, Turns.median(results[0]), Turns.median(results[1]), Turns.median(results[2]));
  }

  private static double heard(Place at, Source<?, ?> watch, Supplier<CompletionStage<?>> write) {
    Semaphore heard = new Semaphore(0);
    SharedKillSwitch end = start(at, List.of(watch), heard);
    double rate =
        rate(
            1,
            () -> {
              CompletionStage<?> written = write.get();
              heard.acquireUninterruptibly();
              return written;
            });
    end.shutdown();
    return rate;
  }

  private static double grants(RaftLock lock) {
    return rate(8, () -> answer(lock.acquire()).thenCompose(holding -> answer(holding.release())));
  }

  private static double puts(RaftMap<String> map) {
    return rate(
        64, () -> answer(map.put("busy-" + ThreadLocalRandom.current().nextInt(1000), VALUE)));
  }

  private static double putsBeside(Place at, int watches, RaftMap<String> map) {
    List<? extends Source<?, ?>> idle =
        IntStream.range(0, watches).mapToObj(i -> at.map("watched").watch("idle-" + i)).toList();
    SharedKillSwitch end = start(at, idle, new Semaphore(0));
    double rate = puts(map);
    end.shutdown();
    return rate;
  }

  /** Starts the watches, and waits for the first element of each. */
  private static SharedKillSwitch start(
      Place at, List<? extends Source<?, ?>> watches, Semaphore heard) {
    SharedKillSwitch end = KillSwitches.shared("watches");
    for (Source<?, ?> watch : watches) {
      var unused = watch.via(end.flow()).runForeach(any -> heard.release(), at.system);
    }
    heard.acquireUninterruptibly(watches.size());
    return end;
  }

  /** Lets each caller repeat the operation on its own thread for a turn. */
  private static double rate(int callers, Supplier<CompletionStage<?>> operation) {
    long begun = System.nanoTime();
    AtomicLong count = new AtomicLong();
    Runnable caller =
        () -> {
          while (System.nanoTime() - begun < TURN.toNanos()) {
            join(operation.get());
            count.incrementAndGet();
          }
        };
    Stream.generate(() -> CompletableFuture.runAsync(caller, Thread::startVirtualThread))
        .limit(callers)
        .toList()
        .forEach(CompletableFuture::join);
    return count.get() * 1e9 / (System.nanoTime() - begun);
  }

  private static <T> CompletionStage<T> answer(CompletionStage<TypedOutcome<T>> stage) {
    return stage.thenApply(TypedOutcome::answer);
  }

  @Override
  public void close() {
    systems.close();
  }
}
