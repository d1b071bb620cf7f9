package io.pekkoraft.cluster;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.cluster.directory.RestoreMark;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.testing.Waiting;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/**
 * Runs the nodes of an application as real actor systems, each with its own directory and port.
 * Closing this object terminates them all.
 */
public final class Systems implements AutoCloseable {
  public static final String NAME = "shop";
  private static final Duration DEADLINE = Duration.ofSeconds(60);

  private final Path directory;
  private final Map<String, Integer> ports = new LinkedHashMap<>();
  private final Map<String, ActorSystem<Void>> running = new LinkedHashMap<>();

  /**
   * @param directory the parent of the processes' data directories
   */
  public Systems(Path directory, String... ids) {
    this.directory = directory;
    for (String id : ids) {
      ports.put(id, FreePorts.take());
    }
  }

  public int port(String id) {
    return ports.getOrDefault(id, 0);
  }

  /** Assigns a new port, which the process uses from its next start. */
  public void move(String id) {
    ports.put(id, FreePorts.take());
  }

  public Path data(String id) {
    return directory.resolve(id);
  }

  /** Returns the HOCON list of all members, with addresses. */
  String listed() {
    return listed(ports.keySet().stream());
  }

  private String listed(Stream<String> ids) {
    return ids.map(id -> "{ id = %s, host = \"127.0.0.1\", port = %d }".formatted(id, port(id)))
        .collect(Collectors.joining(", ", "[", "]"));
  }

  /** Returns the setting that lists only these members, with addresses. */
  public String members(String... ids) {
    return "pekko-raft.node.members = " + listed(Stream.of(ids)) + '\n';
  }

  /** Returns the HOCON list of all members, without addresses. */
  String named() {
    return ports.keySet().stream()
        .map(id -> "{ id = %s }".formatted(id))
        .collect(Collectors.joining(", ", "[", "]"));
  }

  /** Returns the setting that lists only these members, without addresses. */
  static String named(String... ids) {
    return Stream.of(ids)
        .map("{ id = %s }"::formatted)
        .collect(Collectors.joining(", ", "pekko-raft.node.members = [", "]\n"));
  }

  public static void awaitVoter(RaftGroup group, String id) {
    await(
        id + " votes",
        () -> group.status().toCompletableFuture().join().configuration().isVoter(NodeId.of(id)));
  }

  /**
   * Returns settings for Pekko Cluster that use short intervals and make all processes seed nodes.
   */
  String clusterSeeds() {
    String seeds =
        ports.values().stream()
            .map(port -> "\"pekko://" + NAME + "@127.0.0.1:" + port + "\"")
            .collect(Collectors.joining(", ", "[", "]"));
    return """
    pekko.actor.provider = cluster
    pekko.cluster {
      seed-nodes = %s
      seed-node-timeout = 1 s
      retry-unsuccessful-join-after = 1 s
      gossip-interval = 200 ms
      leader-actions-interval = 200 ms
      unreachable-nodes-reaper-interval = 200 ms
      periodic-tasks-initial-delay = 200 ms
      downing-provider-class = "org.apache.pekko.cluster.sbr.SplitBrainResolverProvider"
    }
    """
        .formatted(seeds);
  }

  /**
   * Starts a process.
   *
   * @param more settings that override the defaults
   */
  public ActorSystem<Void> start(String id, String more) {
    return start(id, port(id), more);
  }

  ActorSystem<Void> start(String id, int port, String more) {
    return start(NAME, id, port, more);
  }

  /** Starts a process whose actor system has the given name instead of {@link #NAME}. */
  ActorSystem<Void> startAs(String name, String id, String more) {
    return start(name, id, port(id), more);
  }

  /**
   * Deletes the file that marks a data directory as restored or recovered. With that file, the node
   * would spend several seconds at its start waiting for the other nodes.
   */
  private void skipRestoreCheck(String id) {
    boolean unused = data(id).resolve(RestoreMark.NAME).toFile().delete();
  }

  private ActorSystem<Void> start(String name, String id, int port, String more) {
    skipRestoreCheck(id);
    Config config =
        ConfigFactory.parseString(more)
            .withFallback(
                ConfigFactory.parseString(
                    """
                    include classpath("pekko-raft-application.conf")
                    pekko.loglevel = ERROR
                    pekko.actor.provider = remote
                    pekko.remote.artery.canonical { hostname = "127.0.0.1", port = %d }
                    pekko.coordinated-shutdown.exit-jvm = off
                    pekko.coordinated-shutdown.run-by-jvm-shutdown-hook = off
                    pekko-raft.node { id = %s, data-dir = "%s", members = %s }
                    pekko-raft.persistence.journal.segment-size = 1 MiB
                    """
                        .formatted(port, id, data(id), listed())))
            .withFallback(ConfigFactory.load());
    ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), name, config);
    running.put(id, system);
    return system;
  }

  /** Returns the actor system of a running process. */
  ActorSystem<Void> running(String id) {
    return Objects.requireNonNull(running.get(id), id);
  }

  /** Terminates a process's actor system, as the closest available substitute for a crash. */
  public void kill(String id) {
    ActorSystem<Void> system = running.remove(id);
    if (system != null) {
      system.terminate();
      awaitEnd(system);
    }
  }

  private static void awaitEnd(ActorSystem<Void> system) {
    await("the actor system ends", () -> system.whenTerminated().isCompleted());
  }

  /** Stops a process gracefully, through coordinated shutdown. */
  void shutDown(String id) {
    ActorSystem<Void> system = running.remove(id);
    if (system != null) {
      CoordinatedShutdown.get(system)
          .runAll(CoordinatedShutdown.unknownReason())
          .toCompletableFuture()
          .join();
      awaitEnd(system);
    }
  }

  @Override
  public void close() {
    List.copyOf(running.values()).forEach(ActorSystem::terminate);
    List.copyOf(running.keySet()).forEach(this::kill);
  }

  // --- client operations

  /**
   * Retries the command until it is committed, and returns the count. A command that is sent twice
   * counts once.
   */
  public static long count(RaftGroup group, String command) {
    byte[] bytes = command.getBytes(StandardCharsets.UTF_8);
    Outcome outcome =
        Waiting.await("'" + command + "' is committed")
            .atMost(DEADLINE)
            .until(
                () -> group.propose(bytes, Duration.ofSeconds(2)).toCompletableFuture().join(),
                answer -> answer instanceof Outcome.Committed);
    return ByteBuffer.wrap(((Outcome.Committed) outcome).result()).getLong();
  }

  public static void await(String what, BooleanSupplier condition) {
    Waiting.await(what).atMost(DEADLINE).until(condition::getAsBoolean);
  }
}
