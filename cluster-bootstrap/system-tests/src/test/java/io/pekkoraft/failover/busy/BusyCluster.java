package io.pekkoraft.failover.busy;

import io.pekkoraft.cluster.FreePorts;
import io.pekkoraft.failover.ChildProcess;
import io.pekkoraft.failover.ChildProcesses;
import io.pekkoraft.failover.Report;
import io.pekkoraft.failover.busy.BusyNode.Stage;
import io.pekkoraft.failover.busy.WorkLog.Counts;
import io.pekkoraft.testing.Program;
import io.pekkoraft.testing.Waiting;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Three {@link BusyNode} processes, each of which sends 25 jobs a second. Every job goes to two
 * singletons, ours and Pekko's, which both start on node a. The Split Brain Resolver and Pekko's
 * gossip are configured to be faster than their defaults.
 */
public final class BusyCluster implements AutoCloseable {
  public static final List<String> IDS = List.of("a", "b", "c");
  private static final Duration PATIENCE = Duration.ofSeconds(90);

  private final Path directory;
  private final List<Integer> ports = FreePorts.take(3);
  private final ChildProcesses processes = new ChildProcesses();
  private final Set<String> up = ConcurrentHashMap.newKeySet();
  private final Set<String> ledAsAsked = ConcurrentHashMap.newKeySet();
  private final Set<String> sending = new HashSet<>();
  private final Map<String, List<Long>> jobsByNode = new ConcurrentHashMap<>();
  private final WorkLog ours = new WorkLog();
  private final WorkLog pekkos = new WorkLog();
  private final ScheduledExecutorService load = Executors.newSingleThreadScheduledExecutor();
  private long sent;

  public BusyCluster(Path directory) {
    this.directory = directory;
  }

  public void start(Stage stage, String classPath) throws IOException {
    var unused = load.scheduleWithFixedDelay(this::sendLoad, 0, 40, TimeUnit.MILLISECONDS);
    for (String id : IDS) {
      launch(id, "a", classPath);
    }
    await("all nodes are up", () -> up.containsAll(IDS));
    IDS.forEach(id -> init(id, stage));
  }

  /** Stops a node with SIGTERM, and starts it again. */
  public void update(String id, Stage stage, Duration lastJob) throws IOException {
    quiet(id);
    awaitHandled(send(id, lastJob));
    process(id).terminate();
    awaitEnd(id);
    launch(id, id.equals("a") ? "b" : "a", Program.CLASS_PATH);
    await(id + " is up", () -> up.contains(id));
    init(id, stage);
  }

  private void launch(String id, String seed, String classPath) throws IOException {
    String members = ChildProcesses.members(IDS, this::port);
    String settings =
        """
        include classpath("pekko-raft-application.conf")
        pekko.actor { provider = cluster, typed.extensions = ["io.pekkoraft.cluster.PekkoRaft$Id"] }
        pekko.log-dead-letters = off
        pekko.remote.artery.canonical { hostname = "127.0.0.1", port = %d }
        pekko.cluster {
          seed-nodes = ["pekko://busy@127.0.0.1:%d"]
          seed-node-timeout = 2 s
          downing-provider-class = org.apache.pekko.cluster.sbr.SplitBrainResolverProvider
          split-brain-resolver.stable-after = 5 s
          gossip-interval = 300 ms
          leader-actions-interval = 300 ms
        }
        pekko-raft.coordination.start = at-once
        pekko-raft.node { id = %s, data-dir = "%s", members = [%s] }
        """
            .formatted(port(id), port(seed), id, directory.resolve(id), members);
    up.remove(id);
    processes.put(
        id,
        ChildProcess.start(
            List.of(),
            List.of("-cp", classPath, "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"),
            BusyNode.class,
            List.of(settings),
            directory.resolve(id + ".log"),
            report -> hear(id, report)));
  }

  private int port(String id) {
    return ports.get(IDS.indexOf(id));
  }

  private void hear(String id, Report report) {
    switch (report.kind()) {
      case "up" -> up.add(id);
      case "led" -> ledAsAsked.add(id);
      default -> (report.text(0).equals(BusyNode.OURS) ? ours : pekkos).add(report);
    }
  }

  private void init(String id, Stage stage) {
    process(id).tell("init " + stage);
    synchronized (this) {
      sending.add(id);
    }
    awaitService(id);
  }

  private synchronized void sendLoad() {
    sending.forEach(id -> send(id, Duration.ZERO));
  }

  /** Sends a job through both proxies of a node, and returns its number. */
  synchronized long send(String id, Duration work) {
    sent++;
    jobs(id).add(sent);
    process(id).tell("job " + sent + " " + work.toMillis());
    return sent;
  }

  private List<Long> jobs(String id) {
    return jobsByNode.computeIfAbsent(id, any -> new CopyOnWriteArrayList<>());
  }

  private void awaitService(String id) {
    int earlier = jobs(id).size();
    await(
        "both singletons serve " + id,
        () -> jobs(id).stream().skip(earlier).anyMatch(this::isHandled));
  }

  /**
   * Stops a node from sending jobs, and waits until none of its jobs is still on the way to the
   * singletons.
   */
  void quiet(String id) {
    awaitService(id);
    synchronized (this) {
      sending.remove(id);
    }
    awaitHandled(send(id, Duration.ZERO));
  }

  /** Waits until both singletons have begun the job. */
  void awaitHandled(long job) {
    await("both singletons begin job " + job, () -> isHandled(job));
  }

  private boolean isHandled(long job) {
    return ours.hasHandled(job) && pekkos.hasHandled(job);
  }

  void makeLeader(String id) {
    ledAsAsked.clear();
    Waiting.await(id + " leads")
        .atMost(PATIENCE)
        .pollInterval(Duration.ofSeconds(1))
        .until(() -> {
          processes.tellAll("lead " + id);
          return ledAsAsked.containsAll(IDS);
        });
  }

  ChildProcess process(String id) {
    return processes.get(id);
  }

  void awaitEnd(String id) {
    await(id + " ends", () -> !process(id).isAlive());
    process(id).awaitEnd(PATIENCE);
  }

  /** The counts of both singletons. */
  public record Result(Counts ours, Counts pekkos) {}

  /** Ends the load, checks that our singleton's timer still runs, and returns the counts. */
  public Result finish(String scenario) {
    List<String> alive = IDS.stream().filter(id -> process(id).isAlive()).toList();
    alive.forEach(this::quiet);
    int ticks = ours.ticks();
    await("the timer runs", () -> alive.isEmpty() || ours.ticks() > ticks);
    Result result = result();
    System.out.println(scenario + ": " + result);
    return result;
  }

  private synchronized Result result() {
    return new Result(ours.counts(sent), pekkos.counts(sent));
  }

  private void await(String what, Callable<Boolean> condition) {
    Waiting.until(
        Waiting.await(what).atMost(PATIENCE),
        condition,
        () -> result() + "; the logs are in " + directory);
  }

  @Override
  public void close() {
    load.shutdownNow();
    processes.endAll();
  }
}
