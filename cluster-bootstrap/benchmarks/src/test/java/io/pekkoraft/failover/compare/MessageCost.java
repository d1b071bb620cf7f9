package io.pekkoraft.failover.compare;

import com.typesafe.config.ConfigFactory;
import io.pekkoraft.cluster.FreePorts;
import io.pekkoraft.failover.Options;
import io.pekkoraft.singleton.RaftSingleton;
import io.pekkoraft.singleton.RaftSingletonActor;
import io.pekkoraft.singleton.RaftSingletonSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.typed.ClusterSingleton;
import org.apache.pekko.cluster.typed.SingletonActor;

/**
 * Measures the time per message through our singleton's proxy and Pekko's, alternating between
 * them. Two Cluster nodes run in this JVM, and the first hosts both singletons.
 */
final class MessageCost {
  private static final String USAGE = "usage: compare-failover messages [--rounds 25]";
  private static final long TURN_NANOS = Duration.ofMillis(150).toNanos();
  private static final int WARM_UP_ROUNDS = 12;
  private static final String LAST = "last";

  private final Semaphore handled = new Semaphore(0);

  private record Proxies(ActorRef<String> ours, ActorRef<String> pekkos) {}

  private record Row(String label, Proxies proxies, int burst, Samples ours, Samples pekkos) {
    Row(String label, Proxies proxies, int burst) {
      this(label, proxies, burst, new Samples(), new Samples());
    }
  }

  private MessageCost() {}

  static void run(String[] arguments) throws IOException, InterruptedException {
    long rounds =
        Options.parse(arguments, USAGE, List.of("rounds")).number("rounds", 25, 1, 10_000);
    Path data = Files.createTempDirectory("compare-failover");
    int port = FreePorts.take();
    ActorSystem<Void> host =
        start(port, port, "pekko-raft.node { id = a, data-dir = \"%s\" }".formatted(data));
    ActorSystem<Void> other = start(FreePorts.take(), port, "");
    try {
      new MessageCost().compare(host, other, rounds);
    } finally {
      for (ActorSystem<Void> system : List.of(other, host)) {
        system.terminate();
        system.getWhenTerminated().toCompletableFuture().join();
      }
    }
  }

  private static ActorSystem<Void> start(int port, int hostPort, String member) {
    String settings =
        """
        include classpath("pekko-raft-application.conf")
        pekko.loglevel = ERROR
        pekko.actor.provider = cluster
        pekko.remote.artery.canonical { hostname = "127.0.0.1", port = %d }
        pekko.cluster.seed-nodes = ["pekko://cost@127.0.0.1:%d"]
        pekko-raft.node.members = [{ id = a, host = "127.0.0.1", port = %d }]
        pekko-raft.persistence.journal.segment-size = 1 MiB
        """
            .formatted(port, hostPort, hostPort);
    return ActorSystem.create(
        Behaviors.empty(),
        "cost",
        ConfigFactory.load(ConfigFactory.parseString(settings + member)));
  }

  private void compare(ActorSystem<?> host, ActorSystem<?> other, long rounds)
      throws InterruptedException {
    Proxies local = init(host, RaftSingletonSettings.create(host));
    Proxies remote = init(other, RaftSingletonSettings.create(other).withRole("nobody"));
    List<Row> rows =
        List.of(
            new Row("same node, one at a time", local, 1),
            new Row("same node, 1,000 at a time", local, 1000),
            new Row("other node, one at a time", remote, 1),
            new Row("other node, 1,000 at a time", remote, 1000));
    for (int round = -WARM_UP_ROUNDS; round < rounds; round++) {
      for (Row row : rows) {
        for (boolean isOurs : List.of(round % 2 == 0, round % 2 != 0)) {
          long nanos =
              nanosPerMessage(isOurs ? row.proxies().ours() : row.proxies().pekkos(), row.burst());
          if (round >= 0) {
            (isOurs ? row.ours() : row.pekkos()).add(nanos);
          }
        }
      }
    }
    System.out.printf(
        "Nanoseconds per message from the proxy to the handler; medians of %d turns.%n", rounds);
    System.out.printf("%-30s%15s%20s%8s%n", "", "RaftSingleton", "Cluster Singleton", "ratio");
    for (Row row : rows) {
      long ours = row.ours().quantileNanos(0.5);
      long pekkos = row.pekkos().quantileNanos(0.5);
      System.out.printf(
          Locale.ROOT, "%-30s%,15d%,20d%8s%n", row.label(), ours, pekkos, Ratio.of(ours, pekkos));
    }
  }

  private Proxies init(ActorSystem<?> system, RaftSingletonSettings settings) {
    Behavior<String> behavior =
        Behaviors.receiveMessage(message -> {
          if (message.equals(LAST)) {
            handled.release();
          }
          return message.equals("stop") ? Behaviors.stopped() : Behaviors.same();
        });
    return new Proxies(
        RaftSingleton.get(system)
            .init(
                RaftSingletonActor.of(behavior, "ours")
                    .withStopMessage("stop")
                    .withSettings(settings)),
        ClusterSingleton.get(system)
            .init(SingletonActor.of(behavior, "pekkos").withStopMessage("stop")));
  }

  private long nanosPerMessage(ActorRef<String> proxy, int burst) throws InterruptedException {
    long start = System.nanoTime();
    long messages = 0;
    do {
      for (int i = 1; i <= burst; i++) {
        proxy.tell(i == burst ? LAST : "more");
      }
      if (!handled.tryAcquire(30, TimeUnit.SECONDS)) {
        throw new IllegalStateException(
            "A message through " + proxy + " did not arrive within 30 s.");
      }
      messages += burst;
    } while (System.nanoTime() - start < TURN_NANOS);
    return (System.nanoTime() - start) / messages;
  }
}
