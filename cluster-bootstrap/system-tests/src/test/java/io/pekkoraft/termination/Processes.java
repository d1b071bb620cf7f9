package io.pekkoraft.termination;

import com.typesafe.config.ConfigFactory;
import io.pekkoraft.testing.Waiting;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;

/** Actor systems in this JVM, with real ports and files, and a check that they leave nothing. */
final class Processes implements AutoCloseable {
  static final Duration PATIENCE = Duration.ofSeconds(30);

  private static final String SYSTEM = "ending";

  /** The names of the library's threads. Pekko's own may stay idle for a minute. */
  private static final Pattern OWN_THREAD = Pattern.compile(".*(pekko-raft|journal).*");

  private static final Path DESCRIPTORS = Path.of("/proc/self/fd");

  private final Path directory;
  private final Map<String, Integer> ports = new LinkedHashMap<>();
  private final List<ActorSystem<?>> started = new ArrayList<>();
  private final Set<String> before;

  Processes(Path directory, String... members) throws IOException {
    this.directory = directory.toRealPath();
    this.before = resources();
    List<ServerSocket> sockets = new ArrayList<>();
    for (String member : members) {
      ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
      sockets.add(socket);
      ports.put(member, socket.getLocalPort());
    }
    for (ServerSocket socket : sockets) {
      socket.close();
    }
  }

  /** Starts an actor system. It is a client unless {@code id} is one of the members. */
  ActorSystem<Void> start(String id, String settings) {
    String members =
        ports.entrySet().stream()
            .map(it -> "{id=%s, host=\"127.0.0.1\", port=%d}".formatted(it.getKey(), it.getValue()))
            .collect(Collectors.joining(","));
    String text =
        """
        include classpath("pekko-raft-application.conf")
        pekko.actor { provider = remote, allow-java-serialization = on }
        pekko.remote.artery.canonical { hostname = "127.0.0.1", port = %d }
        pekko.remote.artery.advanced.shutdown-flush-timeout = 100 ms
        pekko-raft.node { id = %s, unlisted = client, data-dir = "%s", members = [%s] }
        """
            .formatted(ports.getOrDefault(id, 0), id, directory.resolve(id), members);
    ActorSystem<Void> system =
        Adapter.toTyped(
            org.apache.pekko.actor.ActorSystem.create(
                SYSTEM, ConfigFactory.load(ConfigFactory.parseString(text + settings))));
    started.add(system);
    return system;
  }

  static void terminate(List<? extends ActorSystem<?>> systems) {
    systems.forEach(ActorSystem::terminate);
    for (ActorSystem<?> system : systems) {
      Waiting.until(
          Waiting.await("the actor system has terminated").atMost(Duration.ofMinutes(1)),
          system.getWhenTerminated().toCompletableFuture()::isDone,
          system::printTree);
    }
  }

  /** Waits until the threads, sockets and files of all actor systems are released. */
  void awaitRelease() {
    Waiting.until(
        Waiting.await("everything is released").atMost(PATIENCE),
        () -> left().isEmpty(),
        this::left);
  }

  private Set<String> left() {
    Set<String> left = resources();
    left.removeAll(before);
    return left;
  }

  /** Lists the threads. On Linux, it also lists the TCP sockets and the data files. */
  private Set<String> resources() {
    Set<String> found = new HashSet<>();
    Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> OWN_THREAD.matcher(thread.getName()).matches())
        .forEach(thread -> found.add(thread.getName() + " #" + System.identityHashCode(thread)));
    try (Stream<Path> open = Files.exists(DESCRIPTORS) ? Files.list(DESCRIPTORS) : Stream.of()) {
      Set<String> tcp = tcpSockets();
      open.map(Processes::target)
          .filter(target -> target.startsWith(directory.toString()) || tcp.contains(target))
          .forEach(found::add);
    } catch (IOException failed) {
      throw new AssertionError(failed);
    }
    return found;
  }

  private static Set<String> tcpSockets() throws IOException {
    Set<String> sockets = new HashSet<>();
    for (Path table : List.of(Path.of("/proc/net/tcp"), Path.of("/proc/net/tcp6"))) {
      if (Files.exists(table)) {
        Files.readAllLines(table)
            .forEach(line -> sockets.add("socket:[" + line.strip().split(" +", -1)[9] + "]"));
      }
    }
    return sockets;
  }

  private static String target(Path descriptor) {
    try {
      return Files.readSymbolicLink(descriptor).toString();
    } catch (IOException closedMeanwhile) {
      return "";
    }
  }

  @Override
  public void close() {
    terminate(started);
  }
}
