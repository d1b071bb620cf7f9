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
 * Clients whose requests take effect once despite retries. Half use sessions of a {@link
 * DistantGroup}, and half send HTTP requests with an {@code Idempotency-Key} to random nodes.
 */
final class SessionClients {
  /** How long a client retries a request. */
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  private static final Duration TIME_TO_LIVE = Duration.ofSeconds(30);

  private final CheckedCounters counters;
  private final Supplier<List<String>> addresses;
  private final LongConsumer ended;
  private final Consumer<String> violated;
  private final List<Thread> threads = new ArrayList<>();
  private volatile boolean stopped;

  /**
   * @param addresses supplies the nodes' HTTP addresses
   * @param ended receives the start time of each answered or abandoned request
   * @param violated receives a description of each violation
   */
  SessionClients(
      int count, Supplier<List<String>> addresses, LongConsumer ended, Consumer<String> violated) {
    this.counters = new CheckedCounters(count, violated);
    this.addresses = addresses;
    this.ended = ended;
    this.violated = violated;
  }

  /**
   * @param host the host at which members reach this process
   * @param members the addresses of the members' actor systems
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

  /** Stops the clients, and checks the remaining histories. */
  void stop() throws InterruptedException {
    stopped = true;
    for (Thread thread : threads) {
      thread.join();
    }
    counters.judgeAll(overHttp(new SplittableRandom()));
  }

  /** Returns the number of acknowledged increments. */
  long additions() {
    return counters.additions();
  }

  /** Returns the number of abandoned operations. */
  long unanswered() {
    return counters.unanswered();
  }
}
