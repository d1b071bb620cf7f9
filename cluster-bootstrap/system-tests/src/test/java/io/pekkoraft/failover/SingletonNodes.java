package io.pekkoraft.failover;

import io.pekkoraft.cluster.FreePorts;
import io.pekkoraft.testing.Waiting;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiConsumer;

/** Starts and controls three {@link SingletonNode} processes. */
public final class SingletonNodes implements AutoCloseable {
  public static final List<String> IDS = List.of("a", "b", "c");
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  /** Twice the time that a new leader needs to reach its steady state after a transfer. */
  private static final Duration AFTER_TRANSFER = Duration.ofSeconds(1);

  private static final Duration EXIT_TIMEOUT = Duration.ofSeconds(20);

  private final Board board;
  private final Map<String, NodeProcess> nodes = new LinkedHashMap<>();
  private final ChildProcesses processes = new ChildProcesses();
  private long asked;

  /**
   * Creates the handles without starting the processes.
   *
   * @param members the {@code host:port} of each node in {@link #IDS}
   * @param wrappers the command prefix of each node, by id; see {@link ChildProcess#start}
   * @param directory the directory for the nodes' data and logs
   * @param resource the address of the {@link FencedResourceServer}; empty if there is none
   * @param others receives the reports that {@link NodeProcess} does not handle
   */
  public SingletonNodes(
      Variant variant,
      Map<String, String> members,
      Map<String, List<String>> wrappers,
      Path directory,
      String resource,
      Board board,
      BiConsumer<NodeProcess, Report> others) {
    this.board = board;
    for (String id : IDS) {
      NodeArguments arguments =
          new NodeArguments(variant, id, members, directory.resolve(id).toString(), resource);
      Path log = directory.resolve(id + ".log");
      List<String> starter = wrappers.getOrDefault(id, List.of());
      nodes.put(id, new NodeProcess(arguments, starter, log, board, others, processes));
    }
  }

  /** Returns a loopback address with a free port for each node. */
  public static Map<String, String> loopback() throws IOException {
    Map<String, String> members = new LinkedHashMap<>();
    for (String id : IDS) {
      members.put(id, "127.0.0.1:" + FreePorts.take());
    }
    return members;
  }

  public List<NodeProcess> all() {
    return List.copyOf(nodes.values());
  }

  public NodeProcess node(String id) {
    return Objects.requireNonNull(nodes.get(id), id);
  }

  /** Returns the node that runs, or ran, the named singleton instance. */
  public NodeProcess hostOf(String instance) {
    return all().stream().filter(node -> node.hosts(instance)).findFirst().orElseThrow();
  }

  public List<NodeProcess> othersThan(NodeProcess node) {
    return all().stream().filter(other -> other != node).toList();
  }

  public void tellAll(String line) {
    all().forEach(node -> node.tell(line));
  }

  /**
   * Waits until all three nodes consider the cluster fully formed, and get their answers from the
   * same singleton instance.
   *
   * @return the instance's name, or empty after the timeout
   */
  public Optional<String> awaitSettled(Duration timeout) {
    long end = System.nanoTime() + timeout.toNanos();
    return Waiting.find(
        Waiting.await("one instance").atMost(timeout).pollInterval(POLL_INTERVAL),
        () -> {
          Optional<String> instance = look(remaining(end));
          // Check twice, because the first answers may come from an instance that is stopping.
          return instance.isPresent() && instance.equals(look(remaining(end)))
              ? instance
              : Optional.empty();
        });
  }

  private static Duration remaining(long end) {
    return Duration.ofNanos(Math.max(0, end - System.nanoTime()));
  }

  private Optional<String> look(Duration timeout) throws InterruptedException {
    asked++;
    String id = Long.toString(asked);
    board.change(() -> all().forEach(NodeProcess::forgetAnswer));
    tellAll("look");
    tellAll("standing " + id);
    List<String> instances = new ArrayList<>();
    board.await(() -> answered(id, instances), timeout);
    return instances.size() == 1 ? Optional.of(instances.get(0)) : Optional.empty();
  }

  /**
   * Returns whether all nodes have reported. If they all consider the cluster fully formed, it also
   * adds the instances that answered them to the list.
   */
  private boolean answered(String id, List<String> instances) {
    if (!all().stream().allMatch(n -> n.standingId().equals(id) && !n.answeredBy().isEmpty())) {
      return false;
    }
    if (all().stream().allMatch(NodeProcess::complete)) {
      all().stream().map(NodeProcess::answeredBy).distinct().forEach(instances::add);
    }
    return true;
  }

  /**
   * Tries to move the leadership to the instance's node if {@code host} is true, and otherwise away
   * from it. Then waits like {@link #awaitSettled}. The transfer can fail, so check {@link
   * NodeProcess#leads} afterwards.
   */
  public Optional<String> arrangeLeader(String instance, boolean host, Duration timeout)
      throws InterruptedException {
    NodeProcess there = hostOf(instance);
    if (there.leads() == host) {
      return Optional.of(instance);
    }
    NodeProcess next = host ? there : othersThan(there).get(0);
    all().stream().filter(NodeProcess::leads).forEach(node -> node.tell("lead " + next.id()));
    Waiting.letPass(AFTER_TRANSFER);
    return awaitSettled(timeout);
  }

  /** Waits until all reports that the nodes have printed so far have been processed. */
  public boolean awaitFlushed(Duration timeout) throws InterruptedException {
    asked++;
    String id = Long.toString(asked);
    tellAll("flush " + id);
    return board.await(() -> all().stream().allMatch(node -> node.flushed().equals(id)), timeout);
  }

  /** Starts all nodes, and tells them to send questions at the given interval. */
  public void start(int askEveryMillis, Duration timeout) throws IOException, InterruptedException {
    for (NodeProcess node : all()) {
      node.start();
    }
    for (NodeProcess node : all()) {
      awaitReady(node, timeout);
      node.tell("ask " + askEveryMillis);
    }
  }

  /** Waits for the node's process to exit, and restarts it. */
  public void startAgain(NodeProcess node, int askEveryMillis, Duration timeout)
      throws IOException, InterruptedException {
    node.child().awaitEnd(EXIT_TIMEOUT);
    node.start();
    awaitReady(node, timeout);
    node.tell("ask " + askEveryMillis);
  }

  private void awaitReady(NodeProcess node, Duration timeout) throws InterruptedException {
    if (!board.await(() -> node.ready() || !node.child().isAlive(), timeout) || !node.ready()) {
      throw new IllegalStateException("node " + node.id() + " did not start: its log says why");
    }
  }

  /** Kills all processes and waits for them to exit. */
  @Override
  public void close() {
    processes.endAll();
  }
}
