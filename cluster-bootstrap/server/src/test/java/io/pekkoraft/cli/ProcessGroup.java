package io.pekkoraft.cli;

import io.pekkoraft.cli.admin.NodeClient;
import io.pekkoraft.cli.admin.NodeStatus;
import io.pekkoraft.cluster.FreePorts;
import io.pekkoraft.server.demo.ChildNode;
import io.pekkoraft.testing.ProcessSet;
import io.pekkoraft.testing.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentLinkedQueue;

/** Runs a group of three server processes on free loopback ports. */
final class ProcessGroup implements AutoCloseable {
  static final List<String> IDS = List.of("a", "b", "c");
  private static final String HOST = "127.0.0.1";
  private static final Duration STOP_TIMEOUT = Duration.ofMinutes(1);

  private final Path directory;
  private final Map<String, Integer> ports = new LinkedHashMap<>();
  private final Map<String, NodeClient> clients = new LinkedHashMap<>();
  private final ProcessSet<String, ChildNode> running = new ProcessSet<>(ChildNode::kill);
  private final ConcurrentLinkedQueue<String> output = new ConcurrentLinkedQueue<>();

  ProcessGroup(Path directory) throws IOException {
    this.directory = directory;
    List<Integer> free = FreePorts.take(2 * IDS.size());
    StringBuilder members = new StringBuilder();
    for (int i = 0; i < IDS.size(); i++) {
      ports.put(IDS.get(i), free.get(2 * i));
      clients.put(IDS.get(i), new NodeClient(HOST + ":" + free.get(2 * i + 1)));
      members.append(entry(IDS.get(i), free.get(2 * i), free.get(2 * i + 1)));
    }
    Files.writeString(
        configuration(),
        "pekko-raft.node.http.change-members = true\npekko-raft.node.members = [\n"
            + members
            + "]\n");
  }

  /** Returns one entry of {@code pekko-raft.node.members}. */
  static String entry(String id, int port, int httpPort) {
    return "{ id = "
        + id
        + ", host = \""
        + HOST
        + "\", port = "
        + port
        + ", http-port = "
        + httpPort
        + " }\n";
  }

  Path configuration() {
    return directory.resolve("cluster.conf");
  }

  Path data(String id) {
    return directory.resolve(id);
  }

  int port(String id) {
    return Objects.requireNonNull(ports.get(id));
  }

  NodeClient client(String id) {
    return Objects.requireNonNull(clients.get(id));
  }

  List<NodeClient> clients() {
    return List.copyOf(clients.values());
  }

  void start(String id) throws IOException {
    running.put(id, launch(id, configuration(), data(id)));
  }

  /** Starts a node, which need not belong to this group. */
  ChildNode start(String id, Path configuration, Path data) throws IOException {
    return running.add(launch(id, configuration, data));
  }

  private ChildNode launch(String id, Path configuration, Path data) throws IOException {
    return ChildNode.start(id, configuration, data, "160m", line -> output.add(id + " | " + line));
  }

  /** Kills a node like {@code kill -9}. */
  void kill(String id) {
    running.end(id);
  }

  /** Stops a node gracefully, and returns its exit code. */
  int stop(String id) throws InterruptedException {
    ChildNode child = running.remove(id);
    child.stop();
    return child.awaitEnd(STOP_TIMEOUT);
  }

  /** Waits until all running nodes follow one of them, and returns its id. */
  String awaitLeader() {
    List<String> found = new ArrayList<>();
    Waiting.until(
        "one leader that all running nodes follow",
        () -> {
          leader().ifPresent(found::add);
          return !found.isEmpty();
        },
        this::output);
    return found.get(0);
  }

  private Optional<String> leader() {
    List<String> leaders =
        running.ids().stream()
            .map(id -> client(id).status().map(NodeStatus::leader).orElse(""))
            .distinct()
            .toList();
    return leaders.size() == 1 && running.has(leaders.get(0))
        ? Optional.of(leaders.get(0))
        : Optional.empty();
  }

  /** Returns the output of all nodes so far. */
  String output() {
    return String.join("\n", output);
  }

  @Override
  public void close() {
    running.endAll();
  }
}
