package io.pekkoraft.linearizability;

import io.pekkoraft.bootstrap.Main;
import io.pekkoraft.cli.RaftCommand;
import io.pekkoraft.cluster.FreePorts;
import io.pekkoraft.failover.ChildProcess;
import io.pekkoraft.failover.ChildProcesses;
import io.pekkoraft.failover.torture.Namespaces;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Runs a group of server processes, each in its own network namespace if those are available. */
public final class MemberProcesses implements AutoCloseable {
  private static final int HTTP_PORT = 8080;
  private static final String LOOPBACK = "127.0.0.1";

  /** The prefix of the persistence ids in a member's write-ahead log. */
  private static final String EVENT = "pekko-raft|";

  /**
   * JVM options for processes that run only for seconds, in which the C2 compiler costs more time
   * than it saves.
   */
  public static final List<String> SHORT_LIVED =
      List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC");

  private final List<String> ids;
  private final int founders;
  private final Path directory;
  private final @Nullable Namespaces network;
  private final List<String> hosts = new ArrayList<>();
  private final List<String> httpHosts = new ArrayList<>();
  private final List<Integer> ports = new ArrayList<>();
  private final List<Integer> httpPorts = new ArrayList<>();
  private final ChildProcesses processes = new ChildProcesses();

  /**
   * Writes the configurations, but starts no process.
   *
   * @param directory the directory for data and output
   * @param network null to run all nodes on the loopback interface
   */
  public MemberProcesses(List<String> ids, Path directory, @Nullable Namespaces network)
      throws IOException {
    this(ids, ids.size(), directory, network);
  }

  /**
   * @param founders the number of nodes that form the group; the others join it when started
   */
  MemberProcesses(List<String> ids, int founders, Path directory, @Nullable Namespaces network)
      throws IOException {
    this.ids = ids;
    this.founders = founders;
    this.directory = directory;
    this.network = network;
    List<Integer> free = FreePorts.take(2 * ids.size());
    for (int i = 0; i < ids.size(); i++) {
      hosts.add(network == null ? LOOPBACK : Namespaces.hostName(ids.get(i)));
      httpHosts.add(network == null ? LOOPBACK : network.hostForClients(ids.get(i)));
      ports.add(free.get(2 * i));
      httpPorts.add(network == null ? free.get(2 * i + 1) : HTTP_PORT);
    }
    for (int i = 0; i < ids.size(); i++) {
      Files.writeString(configuration(i), configurationOf(i));
    }
  }

  private String configurationOf(int node) {
    StringBuilder text = new StringBuilder("pekko-raft.node {\n  id = ");
    text.append(ids.get(node));
    text.append("\n  data-dir = \"").append(data(node));
    text.append("\"\n  join = ").append(node >= founders);
    text.append("\n  stop-when-stdin-ends = true\n  http { host = \"").append(httpHost(node));
    // The timeout is shorter than most faults, so that clients see unknown outcomes.
    text.append("\", request-timeout = 2 s, change-members = true }\n  members = [\n");
    for (int i = 0; i < ids.size(); i++) {
      if (i >= founders && i != node) {
        continue;
      }
      text.append("    { id = ").append(ids.get(i));
      text.append(", host = \"").append(hosts.get(i));
      text.append("\", port = ").append(ports.get(i));
      text.append(", http-port = ").append(httpPorts.get(i)).append(" }\n");
    }
    return text.append("  ]\n}\n").toString();
  }

  /** {@link #raft} asks a node at its loopback address, so the node must also listen there. */
  private String httpHost(int node) {
    return founders < ids.size() && network != null ? "0.0.0.0" : httpHosts.get(node);
  }

  /** Returns the node's data directory. */
  public Path data(int node) {
    return directory.resolve("data-" + ids.get(node));
  }

  private Path configuration(int node) {
    return directory.resolve(ids.get(node) + ".conf");
  }

  /** Returns the file with the node's output from all its runs. */
  public Path log(int node) {
    return directory.resolve(ids.get(node) + ".log");
  }

  int count() {
    return ids.size();
  }

  String id(int node) {
    return ids.get(node);
  }

  /** Returns each node's HTTP address. */
  public List<String> addresses() {
    List<String> addresses = new ArrayList<>();
    for (int i = 0; i < ids.size(); i++) {
      addresses.add(httpHosts.get(i) + ":" + httpPorts.get(i));
    }
    return addresses;
  }

  /** Returns the addresses of the nodes' actor systems, for remote clients. */
  public List<String> processes() {
    List<String> processes = new ArrayList<>();
    for (int i = 0; i < ids.size(); i++) {
      processes.add("pekko://pekko-raft@" + hosts.get(i) + ":" + ports.get(i));
    }
    return processes;
  }

  /** Returns the host at which the members reach remote clients. */
  public String clientsHost() {
    return network == null ? LOOPBACK : Namespaces.RESOURCE_HOST;
  }

  /** Runs {@code bin/raft} in a node's network namespace, and returns the output. */
  String raft(int node, Duration patience, String... words)
      throws IOException, InterruptedException {
    Path said = Files.createTempFile(directory, "raft", ".log");
    List<String> arguments = new ArrayList<>(List.of(words));
    arguments.add("--node");
    arguments.add(LOOPBACK + ":" + httpPorts.get(node));
    arguments.add("--wait");
    arguments.add(Long.toString(patience.toSeconds()));
    ChildProcess tool =
        ChildProcess.start(around(node), SHORT_LIVED, RaftCommand.class, arguments, said, r -> {});
    tool.awaitEnd(patience.plusSeconds(10));
    return Files.readString(said);
  }

  /** Returns a command prefix that runs a program with network access to all nodes. */
  public List<String> aroundClients() {
    return network == null ? List.of() : network.aroundResource();
  }

  private List<String> around(int node) {
    return network == null
        ? List.of()
        : Objects.requireNonNull(network.around().get(ids.get(node)));
  }

  public void start(int node) throws IOException {
    start(node, List.of());
  }

  /**
   * @param further additional JVM options
   */
  public void start(int node, List<String> further) throws IOException {
    List<String> options = new ArrayList<>(SHORT_LIVED);
    options.addAll(further);
    processes.put(
        id(node),
        ChildProcess.start(
            around(node),
            options,
            Main.class,
            List.of("--config", configuration(node).toString()),
            log(node),
            report -> {}));
  }

  long pid(int node) {
    return process(node).pid();
  }

  boolean isAlive(int node) {
    return process(node).isAlive();
  }

  private ChildProcess process(int node) {
    return processes.get(id(node));
  }

  /** Stops a node gracefully, and waits for it to exit. */
  public void stop(int node) throws InterruptedException {
    process(node).terminate();
    process(node).awaitEnd(Duration.ofMinutes(1));
  }

  /** Kills a node like {@code kill -9}, and waits for it to exit. */
  public void kill(int node) {
    process(node).end();
  }

  /** Deletes the data directory of a stopped node. */
  void deleteData(int node) throws IOException {
    try (Stream<Path> files = Files.walk(data(node))) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }

  /**
   * Flips a bit in the newest record of a node's log. The node may be running, since it does not
   * read that record before its next start.
   */
  void damageLog(int node) throws IOException {
    Path segment = newestSegment(data(node).resolve("journal"));
    String text = Files.readString(segment, StandardCharsets.ISO_8859_1);
    try (RandomAccessFile file = new RandomAccessFile(segment.toFile(), "rw")) {
      int at = text.lastIndexOf(EVENT);
      file.seek(at);
      file.write(text.charAt(at) ^ 1);
    }
  }

  private static Path newestSegment(Path journal) throws IOException {
    try (Stream<Path> files = Files.list(journal)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        if (file.toString().endsWith(".wal")
            && Files.readString(file, StandardCharsets.ISO_8859_1).contains(EVENT)) {
          return file;
        }
      }
    }
    throw new IOException("no event in " + journal);
  }

  /** Copies the data directory of a stopped node, like {@code cp -a}. */
  void backUpData(int node) throws IOException {
    Path data = data(node);
    try (Stream<Path> files = Files.walk(data)) {
      for (Path file : files.toList()) {
        Path copy = backup(node).resolve(data.relativize(file));
        Files.copy(file, copy, StandardCopyOption.COPY_ATTRIBUTES);
      }
    }
  }

  /** Replaces the data directory of a stopped node with its copy. */
  void restoreData(int node) throws IOException {
    deleteData(node);
    Files.move(backup(node), data(node));
  }

  private Path backup(int node) {
    return directory.resolve("backup-" + ids.get(node));
  }

  @Override
  public void close() {
    processes.endAll();
  }
}
