package io.pekkoraft.failover.sharding;

import io.pekkoraft.failover.ChildProcess;
import io.pekkoraft.failover.ChildProcesses;
import io.pekkoraft.failover.Report;
import io.pekkoraft.testing.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.ObjLongConsumer;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Starts and observes {@link ShardedNode}s. The first three are members of the groups, and the
 * others are clients.
 */
final class ShardedCluster implements AutoCloseable {
  static final int VOTERS = 3;
  static final Duration PATIENCE = Duration.ofMinutes(3);
  private static final Pattern DROP =
      Pattern.compile("Dropping \\[(\\d+)] buffered messages to shard \\[(\\d+)] during hand off");

  /** Settings that let a restarted node rejoin and regain its share of the shards quickly. */
  private static final String QUICK_RETURN =
      """
      pekko.cluster.seed-node-timeout = 2 s
      pekko.cluster.sharding.rebalance-interval = 2 s
      pekko.cluster.sharding.least-shard-allocation-strategy {
        rebalance-absolute-limit = 200, rebalance-relative-limit = 1.0
      }
      """;

  /**
   * Turns off the failure detector's heartbeat history. The detector waits longer when past
   * heartbeats have varied, so after earlier faults the two Clusters would detect the same cut
   * seconds apart.
   */
  private static final String STEADY = "pekko.cluster.failure-detector.max-sample-size = 1\n";

  /**
   * A node's view of the Cluster; {@code up} is 0 while a member joins, leaves or is unreachable.
   */
  private record View(long nanos, long up, long membersHash, boolean idle) {
    static final View NONE = new View(Long.MIN_VALUE, 0, 0, false);
  }

  /** The node that runs a projection, and when it handled its first event there. */
  private record Projecting(String node, long sinceNanos) {}

  /** Identifies one node's answer to one {@code read} command. */
  private record Reading(String node, long id) {}

  final History history = new History();
  final Ledger ledger = new Ledger();

  /** For each group, the node that most recently reported that it is the leader. */
  final Map<String, String> leaders = new ConcurrentHashMap<>();

  /** The entity of each write that got no answer. */
  final Queue<String> failedWrites = new ConcurrentLinkedQueue<>();

  private final Map<String, String> addresses;
  private final Map<String, List<String>> around;
  private final Path directory;
  private final int shards;
  private final int projections;
  private final ChildProcesses processes = new ChildProcesses();
  private final Map<String, View> views = new ConcurrentHashMap<>();
  private final Map<String, Long> sweptNanos = new ConcurrentHashMap<>();
  private final Map<String, Projecting> projecting = new ConcurrentHashMap<>();
  private final Map<Reading, Queue<Ledger.Event>> stored = new ConcurrentHashMap<>();
  private UnaryOperator<String> settings = id -> "";
  private ObjLongConsumer<String> started = (id, pid) -> {};
  private BiConsumer<String, Report> listener = (id, report) -> {};
  private String database = "";
  private int writeEveryMillis;
  private int openWrites = Integer.MAX_VALUE;
  private int sweep;
  private int restarts;

  ShardedCluster(
      Map<String, String> addresses,
      Map<String, List<String>> around,
      Path directory,
      int shards,
      int projections) {
    this.addresses = addresses;
    this.around = around;
    this.directory = directory;
    this.shards = shards;
    this.projections = projections;
  }

  static List<String> ids(int count) {
    return IntStream.range(0, count).mapToObj(i -> Character.toString('a' + i)).toList();
  }

  List<String> ids() {
    return List.copyOf(addresses.keySet());
  }

  List<String> others(String id) {
    return ids().stream().filter(other -> !other.equals(id)).toList();
  }

  ChildProcess process(String id) {
    return processes.get(id);
  }

  /** Returns how many processes were started again after they had ended. */
  int restarts() {
    return restarts;
  }

  /**
   * Sets the downing settings and the application version for the processes that start from now on.
   */
  void configure(Downing downing, int appVersion) {
    String version = "pekko.cluster.app-version = \"" + appVersion + ".0\"\n";
    settings = id -> downing.settings + QUICK_RETURN + version;
  }

  /**
   * Runs the nodes behind the relays. They include {@code pekko-raft-cluster.conf} and {@code
   * pekko-raft-journal.conf}, and keep all default timeouts.
   */
  void configureDefaults(Relays relays) {
    settings = id -> Downing.RAFT.settings + relays.settings(id);
    started = relays::started;
  }

  /**
   * Makes the nodes run everything that {@link ResolverComparisonIT} needs.
   *
   * @param listener receives the reports that this class does not handle, and {@code ended} after a
   *     process's last report
   */
  void compareWith(String databaseUrl, BiConsumer<String, Report> listener) {
    this.database = databaseUrl;
    this.listener = listener;
  }

  /**
   * Once a node has this many pending writes to an entity, it sends that entity only one write per
   * second.
   */
  void throttleAt(int openWrites) {
    this.openWrites = openWrites;
  }

  void writeEvery(int millis) {
    writeEveryMillis = millis;
    processes.tellAll("write " + millis + " " + openWrites);
  }

  private String hostAndPort(String id, String hostKey) {
    String[] address = Objects.requireNonNull(addresses.get(id)).split(":", -1);
    return "%s = \"%s\", port = %s".formatted(hostKey, address[0], address[1]);
  }

  private void start(String id) throws IOException {
    boolean again = processes.has(id);
    restarts += again ? 1 : 0;
    List<String> voters = ids().subList(0, VOTERS);
    // A restarted node is not its own seed. Otherwise it could form a new Cluster, and the test
    // would not notice that the original Cluster was lost.
    List<String> seeds = again ? others(id) : ids().subList(0, 1);
    String config =
        """
        include classpath("pekko-raft-journal.conf")
        %s
        pekko.actor.provider = cluster
        pekko.log-dead-letters = off
        pekko.remote.artery.canonical { %s }
        pekko.cluster.seed-nodes = %s
        pekko-raft.downing.mailbox.mailbox-type = "io.pekkoraft.failover.sharding.TimedMailbox"
        pekko-raft.node.auto-init = on
        pekko-raft.node.members = %s
        pekko-raft.node { %s }
        """
            .formatted(
                settings.apply(id)
                    + (database.isEmpty()
                        ? ""
                        : JdbcProjections.SETTINGS + SlowDisk.SETTINGS + STEADY),
                hostAndPort(id, "hostname"),
                seeds.stream()
                    .map(seed ->
                        "\"pekko://%s@%s\"".formatted(ShardedNode.SYSTEM, addresses.get(seed)))
                    .toList(),
                voters.stream()
                    .map(voter -> "{ id = %s, %s }".formatted(voter, hostAndPort(voter, "host")))
                    .toList(),
                voters.contains(id)
                    ? "id = %s, data-dir = \"%s\"".formatted(id, directory.resolve(id))
                    : "");
    Path file = Files.writeString(directory.resolve(id + ".conf"), config);
    views.remove(id);
    processes.put(
        id,
        ChildProcess.start(
            around.getOrDefault(id, List.of()),
            List.of(
                "-Dconfig.file=" + file,
                "-Djava.io.tmpdir=" + directory,
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-XX:+UnlockDiagnosticVMOptions",
                "-XX:-BytecodeVerificationRemote"), // makes the JVM start much faster
            ShardedNode.class,
            List.of(Integer.toString(shards), Integer.toString(projections), database),
            directory.resolve(id + ".log"),
            report -> hear(id, report)));
    process(id).afterLastReport(() -> listener.accept(id, new Report("ended", List.of())));
    started.accept(id, process(id).pid());
  }

  private void hear(String id, Report report) {
    switch (report.kind()) {
      case "began" ->
          history.began(
              id,
              report.text(0),
              report.number(1),
              new History.Handler(report.number(2), report.number(3)),
              report.number(4));
      case "confirmed" -> {
        history.confirmed(report.text(0), report.number(1), report.number(2));
        ledger.confirmed(id, new Ledger.Event(report.text(0), report.number(2), report.text(3)));
      }
      case "stored" ->
          stored
              .computeIfAbsent(
                  new Reading(id, report.number(0)), first -> new ConcurrentLinkedQueue<>())
              .add(new Ledger.Event(report.text(1), report.number(2), report.text(3)));
      case "leads" -> leaders.put(report.text(0), id);
      case "failed" -> failedWrites.add(report.text(0));
      case "view" ->
          views.put(
              id,
              new View(
                  report.number(0),
                  report.number(1),
                  report.number(2),
                  Boolean.parseBoolean(report.text(3))));
      case "swept" -> {
        synchronized (sweptNanos) {
          if (report.number(0) == sweep) {
            sweptNanos.put(id, report.number(1));
          }
        }
      }
      case "projected" ->
          projecting.merge(
              report.text(0),
              new Projecting(id, report.number(1)),
              (known, now) -> known.node().equals(id) ? known : now);
      default -> listener.accept(id, report);
    }
  }

  private void await(String what, BooleanSupplier condition) throws InterruptedException {
    // A process does not report its exit, so the condition is polled.
    if (!Waiting.within(PATIENCE, condition::getAsBoolean)) {
      throw new IllegalStateException(
          "Timed out waiting until %s. The logs are in %s, and the views are %s"
              .formatted(what, directory, views));
    }
  }

  boolean anyEnded(List<String> nodes) {
    return nodes.stream().anyMatch(id -> !process(id).isAlive());
  }

  List<String> running() {
    return processes.ids().stream().filter(id -> process(id).isAlive()).toList();
  }

  private View view(String id) {
    return views.getOrDefault(id, View.NONE);
  }

  private boolean hasJoined(String id) {
    return process(id).isAlive() && view(id).membersHash() != 0;
  }

  /**
   * Returns whether each node has reported, after the given time, that exactly these nodes are up.
   */
  boolean isOneCluster(List<String> nodes, long sinceNanos) {
    return nodes.stream()
        .map(this::view)
        .allMatch(view ->
            view.nanos() > sinceNanos
                && view.up() == nodes.size()
                && view.membersHash() == view(nodes.get(0)).membersHash());
  }

  private void awaitOneCluster() throws InterruptedException {
    long since = System.nanoTime();
    await("all nodes form one Cluster", () -> anyEnded(ids()) || isOneCluster(ids(), since));
  }

  void letLead(String id, List<String> groups) {
    Waiting.until(
        Waiting.await(id + " leads " + groups).atMost(PATIENCE),
        () -> {
          leaders.clear();
          others(id).forEach(other -> process(other).tell("yield 0 " + id));
          return Waiting.within(
              Duration.ofSeconds(2),
              () -> groups.stream().allMatch(group -> id.equals(leaders.get(group))));
        },
        () -> "The logs are in " + directory);
  }

  /**
   * Starts each process that is not running. Repeats that until all nodes form one Cluster and
   * reach every entity.
   */
  void settle() throws IOException, InterruptedException {
    for (int attempt = 0; attempt < 2 * addresses.size(); attempt++) {
      if (!processes.ids().isEmpty() && ids().stream().noneMatch(this::hasJoined)) {
        throw new IllegalStateException(
            "The Cluster has no node left. The logs are in " + directory);
      }
      for (String id : ids()) {
        if (!processes.has(id) || !process(id).isAlive()) {
          start(id);
        }
      }
      awaitOneCluster();
      if (!anyEnded(ids()) && sweep(ids()).isPresent()) {
        awaitOneCluster();
        if (!anyEnded(ids())) {
          writeEvery(writeEveryMillis);
          return;
        }
      }
    }
    throw new IllegalStateException("Processes keep ending. The logs are in " + directory);
  }

  /** Repeats {@link #settle} until each node has its share of the entities. */
  void balance() {
    int share = Math.max(1, shards / addresses.size() * 9 / 10);
    Waiting.until(
        Waiting.await("each node has its share of the entities").atMost(PATIENCE.multipliedBy(2)),
        () -> {
          settle();
          return ids().stream().allMatch(id -> history.entitiesAt(id) >= share);
        },
        () -> "The logs are in " + directory);
  }

  /**
   * Reads all entities from each node. Returns the time of the last answer, or empty if a node
   * exited.
   */
  OptionalLong sweep(List<String> nodes) throws InterruptedException {
    return askAll(nodes, "sweep", "all entities answer");
  }

  /** Returns all events as each node reads them from the journal; empty if a node has ended. */
  Optional<Map<String, List<Ledger.Event>>> journals() throws InterruptedException {
    if (askAll(ids(), "read", "all nodes have read the journal").isEmpty()) {
      return Optional.empty();
    }
    Map<String, List<Ledger.Event>> journals = new TreeMap<>();
    for (String id : ids()) {
      journals.put(
          id,
          List.copyOf(stored.getOrDefault(new Reading(id, sweep), new ConcurrentLinkedQueue<>())));
    }
    return Optional.of(journals);
  }

  private OptionalLong askAll(List<String> nodes, String command, String what)
      throws InterruptedException {
    synchronized (sweptNanos) {
      sweep++;
      sweptNanos.clear();
    }
    nodes.forEach(id -> process(id).tell(command + " " + sweep));
    await(what, () -> anyEnded(nodes) || sweptNanos.keySet().containsAll(nodes));
    return anyEnded(nodes)
        ? OptionalLong.empty()
        : OptionalLong.of(Collections.max(sweptNanos.values()));
  }

  /** Waits until all projections run on these nodes, and returns the latest start time. */
  long awaitProjections(List<String> nodes) throws InterruptedException {
    await(
        "all projections run",
        () ->
            projecting.values().stream().filter(one -> nodes.contains(one.node())).count()
                == projections);
    return projecting.values().stream()
        .mapToLong(Projecting::sinceNanos)
        .max()
        .orElse(Long.MIN_VALUE);
  }

  /**
   * Stops the node from sending writes, and waits for the outcomes of its pending ones. This
   * imitates a load balancer that drains a node before a restart.
   */
  void drain(String id) throws InterruptedException {
    long since = System.nanoTime();
    process(id).tell("write 0");
    await(id + " has no request under way", () -> view(id).nanos() > since && view(id).idle());
  }

  /**
   * Returns the target entity of each message that, according to the logs, a shard region has
   * dropped on purpose. Pekko drops messages that arrive just as their shard begins to move.
   */
  List<String> droppedBySharding() throws IOException {
    List<String> entities = new ArrayList<>();
    Matcher drop = DROP.matcher(logs());
    while (drop.find()) {
      entities.addAll(Collections.nCopies(Integer.parseInt(drop.group(1)), drop.group(2)));
    }
    return entities;
  }

  /** Returns the log output of all processes so far. */
  String logs() throws IOException {
    StringBuilder all = new StringBuilder();
    for (String id : ids()) {
      all.append(Files.readString(directory.resolve(id + ".log")));
    }
    return all.toString();
  }

  /** Kills all processes. A later {@link #settle} forms a new Cluster with the same data. */
  @Override
  public void close() {
    processes.ids().forEach(processes::end);
  }
}
