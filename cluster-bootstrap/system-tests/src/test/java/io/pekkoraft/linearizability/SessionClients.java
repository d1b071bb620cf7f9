package io.pekkoraft.linearizability;

import io.pekkoraft.api.TypedOutcome;
import io.pekkoraft.cluster.DistantGroup;
import io.pekkoraft.failover.ClientSystem;
import io.pekkoraft.structures.RaftCounter;
import io.pekkoraft.structures.RaftStructures;
import io.pekkoraft.testing.Waiting;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * Clients whose requests take effect once, however often they are sent: half of them by sessions of
 * a {@link DistantGroup}, the others over HTTP with an {@code Idempotency-Key}, at any node.
 */
final class SessionClients {
  /** With a request, whatever happens to the members. */
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  private static final Duration TIME_TO_LIVE = Duration.ofSeconds(30);

  private final CheckedCounters counters;
  private final Supplier<List<String>> addresses;
  private final LongConsumer ended;
  private final Consumer<String> violated;
  private final List<Thread> threads = new ArrayList<>();
  private volatile boolean stopped;

  /**
   * @param addresses where the nodes serve HTTP
   * @param ended told when a request began that was answered or given up
   * @param violated told what is wrong
   */
  SessionClients(
      int count, Supplier<List<String>> addresses, LongConsumer ended, Consumer<String> violated) {
    this.counters = new CheckedCounters(count, violated);
    this.addresses = addresses;
    this.ended = ended;
    this.violated = violated;
  }

  /**
   * @param host where members reach this process
   * @param members where their actor systems are
   */
  void start(int count, SplittableRandom random, String host, List<String> members) {
    ActorSystem<Void> system = ClientSystem.start(host);
    for (int i = 0; i < count; i++) {
      SplittableRandom own = random.split();
      String name = "session " + i;
      CheckedCounters.Client client = i % 2 == 0 ? remote(system, members) : overHttp(own);
      Thread thread = new Thread(() -> run(name, timed(client), own), name);
      thread.setDaemon(true);
      threads.add(thread);
      thread.start();
    }
  }

  private void run(String name, CheckedCounters.Client client, SplittableRandom random) {
    try {
      while (!stopped) {
        counters.operate(name, client, random);
        Waiting.letPass(Duration.ofMillis(random.nextInt(ClientsProcess.MOST_IDLE_MILLIS)));
      }
    } catch (InterruptedException | RuntimeException unexpected) {
      violated.accept(name + " ended: " + unexpected);
    }
  }

  private CheckedCounters.Client timed(CheckedCounters.Client client) {
    return ask -> {
      long begun = System.nanoTime();
      OptionalLong sum = client.ask(ask);
      ended.accept(begun);
      return sum;
    };
  }

  private static CheckedCounters.Client remote(ActorSystem<?> system, List<String> members) {
    DistantGroup group = DistantGroup.at(system, "kv", members.toArray(new String[0]));
    RaftStructures shared = RaftStructures.of(system, group, TIME_TO_LIVE);
    return ask -> {
      RaftCounter counter = shared.counter(ask.counter());
      TypedOutcome<Long> outcome =
          (ask.adds() ? counter.add(1, PATIENCE) : counter.get(PATIENCE))
              .toCompletableFuture()
              .join();
      if (outcome instanceof TypedOutcome.Answered<Long> answered) {
        return OptionalLong.of(answered.answer());
      }
      System.out.println(ask + ": " + outcome);
      return OptionalLong.empty();
    };
  }

  private CheckedCounters.Client overHttp(SplittableRandom random) {
    return ask -> {
      String once = new UUID(random.nextLong(), random.nextLong()).toString();
      long end = System.nanoTime() + PATIENCE.toNanos();
      int node = random.nextInt(addresses.get().size());
      OptionalLong sum = count(node, ask, once);
      while (sum.isEmpty() && System.nanoTime() - end < 0) {
        Waiting.letPass(Duration.ofMillis(random.nextInt(20, 200)));
        sum = count(++node, ask, once);
      }
      return sum;
    };
  }

  private OptionalLong count(int node, CheckedCounters.Ask ask, String once)
      throws InterruptedException {
    List<String> all = addresses.get();
    return KeyValueHttp.count(all.get(node % all.size()), ask, once, ClientsProcess.TIMEOUT);
  }

  /** Ends the load, and judges what is not judged yet. */
  void stop() throws InterruptedException {
    stopped = true;
    for (Thread thread : threads) {
      thread.join();
    }
    counters.judgeAll(overHttp(new SplittableRandom()));
  }

  /** Additions that were answered. */
  long additions() {
    return counters.additions();
  }

  /** Operations that were given up. */
  long unanswered() {
    return counters.unanswered();
  }
}
