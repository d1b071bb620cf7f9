package io.pekkoraft.singleton;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.pekkoraft.cluster.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.pekko.actor.BootstrapSetup;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.setup.ActorSystemSetup;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/** Three actor systems in this JVM that form a coordination group. */
final class Nodes implements AutoCloseable {
  static final List<String> IDS = List.of("a", "b", "c");

  private final Map<String, ActorSystem<Void>> running = new LinkedHashMap<>();

  /**
   * @param directory the parent of the nodes' data directories
   */
  Nodes(Path directory) throws IOException {
    Map<String, Integer> ports = freePorts();
    String members =
        ports.entrySet().stream()
            .map(entry ->
                "{ id = %s, host = \"127.0.0.1\", port = %d }"
                    .formatted(entry.getKey(), entry.getValue()))
            .collect(Collectors.joining(", ", "[", "]"));
    ports.forEach((id, port) -> {
      Config config =
          ConfigFactory.parseString(
                  """
                  include classpath("pekko-raft-application.conf")
                  pekko.loglevel = ERROR
                  pekko.actor {
                    provider = remote
                    serializers.invoices = "io.pekkoraft.singleton.example.InvoiceSerializer"
                    serialization-bindings {
                      "io.pekkoraft.singleton.example.InvoiceNumbers$Command" = invoices
                      "io.pekkoraft.singleton.example.InvoiceNumbers$Issued" = invoices
                    }
                  }
                  pekko.remote.artery.canonical { hostname = "127.0.0.1", port = %d }
                  pekko.coordinated-shutdown {
                    exit-jvm = off
                    run-by-jvm-shutdown-hook = off
                    run-by-actor-system-terminate = off
                  }
                  pekko-raft.node { id = %s, data-dir = "%s", members = %s }
                  pekko-raft.persistence.journal.segment-size = 1 MiB
                  pekko-raft.coordination.rebalance-after = 1 s
                  """
                      .formatted(port, id, directory.resolve(id), members))
              .withFallback(ConfigFactory.load());
      running.put(
          id,
          ActorSystem.create(
              Behaviors.empty(),
              "billing",
              ActorSystemSetup.create(
                  BootstrapSetup.create(config), RaftClusterSingleton.setup())));
    });
  }

  private static Map<String, Integer> freePorts() throws IOException {
    Map<String, Integer> ports = new LinkedHashMap<>();
    for (String id : IDS) {
      ports.put(id, FreePorts.take());
    }
    return ports;
  }

  Map<String, ActorSystem<Void>> running() {
    return Map.copyOf(running);
  }

  /** Simulates a crash, by terminating a node without a coordinated shutdown. */
  void kill(String id) {
    ActorSystem<Void> system = running.remove(id);
    if (system != null) {
      system.terminate();
      system.getWhenTerminated().toCompletableFuture().join();
    }
  }

  /** Stops a node with a coordinated shutdown. */
  void shutDown(String id) {
    ActorSystem<Void> system = running.remove(id);
    if (system != null) {
      CoordinatedShutdown.get(system)
          .runAll(CoordinatedShutdown.unknownReason())
          .toCompletableFuture()
          .join();
      system.getWhenTerminated().toCompletableFuture().join();
    }
  }

  @Override
  public void close() {
    running().values().forEach(ActorSystem::terminate);
    running().keySet().forEach(this::kill);
  }
}
