package io.pekkoraft.singleton.contract;

import io.pekkoraft.cluster.FreePorts;
import io.pekkoraft.lease.StockSystems;
import io.pekkoraft.testing.Waiting;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.ClusterEvent;
import org.apache.pekko.cluster.MemberStatus;

/**
 * A Pekko Cluster in this JVM that runs all its singletons in the same {@link Form}. Each node has
 * a role named after its number: n0, n1 or n2.
 */
final class FormCluster {
  /** The timeout is long enough that a busy machine causes no failover. */
  static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(2);

  static final Duration LEASE_IS_OVER = ELECTION_TIMEOUT.plusMillis(500);

  /**
   * With these settings all traffic uses Artery, so that a test can cut the links between nodes.
   * Twelve nodes share the JVM. With faster gossip, they fall behind for good on half a core.
   */
  private static final String SETTINGS =
      """
      pekko {
        actor.provider = cluster
        log-dead-letters = off
        remote.artery {
          canonical.hostname = "127.0.0.1"
          advanced { test-mode = on, outbound-restart-backoff = 200 ms, handshake-retry-interval = 200 ms }
        }
        cluster {
          jmx.enabled = off
          periodic-tasks-initial-delay = 100 ms
          gossip-interval = 600 ms
          leader-actions-interval = 250 ms
          retry-unsuccessful-join-after = 500 ms
          singleton { hand-over-retry-interval = 250 ms, min-number-of-hand-over-retries = 60 }
          singleton-proxy.singleton-identification-interval = 200 ms
        }
        coordinated-shutdown { run-by-jvm-shutdown-hook = off, run-by-actor-system-terminate = off }
        persistence.journal.plugin = slow-journal
      }
      pekko-raft {
        lane.enabled = off
        heartbeat-interval = 200 ms
        coordination.rebalance-after = 1 hour
        persistence.journal.segment-size = 1 MiB
      }
      slow-journal.class = io.pekkoraft.singleton.contract.SlowJournal
      two-places { mailbox-type = org.apache.pekko.dispatch.NonBlockingBoundedMailbox, mailbox-capacity = 2 }
      tracing.type = io.pekkoraft.singleton.contract.TracingDispatcher
      scripted-lease.lease-class = io.pekkoraft.singleton.contract.ScriptedLease
      """;

  private final Form form;
  private final Path directory;
  private final int voters;
  private final List<Integer> ports = FreePorts.take(3);
  private final Map<Integer, ActorSystem<Void>> systems = new LinkedHashMap<>();
  private final Map<String, Subject> subjects = new LinkedHashMap<>();

  /** The nodes with a number below {@code voters} form the coordination group. */
  FormCluster(Form form, Path directory, int voters) {
    this.form = form;
    this.directory = directory;
    this.voters = voters;
  }

  Form form() {
    return form;
  }

  /** Starts a node, which does not join the Cluster yet. */
  void start(int node, String settings) {
    String members =
        IntStream.range(0, voters)
            .mapToObj(
                i -> "{ id = n%d, host = \"127.0.0.1\", port = %d }".formatted(i, ports.get(i)))
            .collect(Collectors.joining(", "));
    String own =
        """
        pekko.remote.artery.canonical.port = %d
        pekko.cluster.roles = [n%d]
        pekko-raft.election-timeout = %d ms
        pekko-raft.node { id = "%s", data-dir = "%s", members = [%s] }
        """
            .formatted(
                ports.get(node),
                node,
                ELECTION_TIMEOUT.toMillis(),
                node < voters ? "n" + node : "",
                node < voters ? directory.resolve(form + "-" + node) : "",
                members);
    // The system names contain underscores, so local actor paths are not valid URIs.
    ActorSystem<Void> system = form.start(form.name(), SETTINGS + own + settings);
    systems.remove(node);
    systems.put(node, system);
    link(system, true);
    // Pekko can hand a singleton over only to a node that has initialized it.
    subjects.values().forEach(subject -> subject.init(system));
  }

  void join(ActorSystem<?> system) {
    Cluster cluster = Cluster.get(system);
    cluster.join(oldest().address());
    await("a node is up", () -> cluster.selfMember().status().equals(MemberStatus.up()));
  }

  /** Starts a Cluster of these nodes, oldest first. */
  void startAndJoin(int... nodes) {
    IntStream.of(nodes).forEach(node -> start(node, ""));
    running().forEach(this::join);
  }

  /** Starts the voters that do not run, and waits until all nodes see each other. */
  void complete() {
    List<Integer> missing =
        IntStream.range(0, voters)
            .boxed()
            .filter(node ->
                !systems.containsKey(node) || systems.get(node).whenTerminated().isCompleted())
            .toList();
    missing.forEach(node -> start(node, ""));
    missing.forEach(node -> join(Objects.requireNonNull(systems.get(node))));
    await("all nodes see each other", () -> running().stream().allMatch(this::seesAll));
  }

  private boolean seesAll(ActorSystem<?> system) {
    ClusterEvent.CurrentClusterState state = Cluster.get(system).state();
    return state.getUnreachable().isEmpty()
        && state.members().size() == voters
        && state.members().forall(member -> member.status().equals(MemberStatus.up()));
  }

  /** Returns the running nodes, oldest first. */
  List<ActorSystem<Void>> running() {
    return systems.values().stream()
        .filter(system -> !system.whenTerminated().isCompleted())
        .toList();
  }

  ActorSystem<Void> oldest() {
    return running().get(0);
  }

  ActorSystem<Void> youngest() {
    List<ActorSystem<Void>> all = running();
    return all.get(all.size() - 1);
  }

  /** Returns the singleton with this name. It does not run until a node has initialized it. */
  Subject singleton(String name) {
    return subjects.computeIfAbsent(name, any -> new Subject(form, name));
  }

  /** Starts the singletons on the oldest node, and then initializes them on all others. */
  void host(String... names) {
    List<Subject> all = Stream.of(names).map(this::singleton).toList();
    all.forEach(subject -> subject.init(oldest()));
    await("the instances start", () -> all.stream().allMatch(subject -> subject.instances() > 0));
    all.forEach(subject -> running().forEach(system -> subject.tell(system, Subject.PING)));
    await(
        "all proxies work",
        () -> all.stream().allMatch(subject -> subject.pings() == running().size()));
  }

  void link(ActorSystem<?> system, boolean passes) {
    running().stream()
        .filter(other -> !other.address().equals(system.address()))
        .forEach(other -> StockSystems.link(system, other, passes));
  }

  void beginShutdown(ActorSystem<?> system) {
    var unused = CoordinatedShutdown.get(system).runAll(CoordinatedShutdown.unknownReason());
  }

  void shutDown(ActorSystem<?> system) {
    beginShutdown(system);
    awaitEnd(system);
  }

  /** Simulates a crash. The node is cut off before it terminates, so it cannot tell the others. */
  void crash(ActorSystem<?> system) {
    link(system, false);
    system.terminate();
    awaitEnd(system);
  }

  void awaitEnd(ActorSystem<?> system) {
    await("a node has ended", () -> system.whenTerminated().isCompleted());
  }

  void await(String what, Callable<Boolean> condition) {
    Waiting.until(
        Waiting.await(form + ": " + what).atMost(SideBySide.PATIENCE),
        condition,
        () -> subjects + " " + running().stream().map(node -> Cluster.get(node).state()).toList());
  }

  /** Whether the actor exists. Returns only after the actor has handled its earlier messages. */
  static boolean isAlive(ActorSystem<?> system, ActorRef<String> actor) {
    return system
        .classicSystem()
        .actorSelection(actor.path())
        .resolveOne(SideBySide.PATIENCE)
        .handle((found, failure) -> failure == null)
        .toCompletableFuture()
        .join();
  }

  void close() {
    subjects.values().forEach(Subject::release);
    running().forEach(ActorSystem::terminate);
    running().forEach(this::awaitEnd);
  }
}
