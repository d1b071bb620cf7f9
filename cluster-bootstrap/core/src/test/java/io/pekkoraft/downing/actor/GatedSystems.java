package io.pekkoraft.downing.actor;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.cluster.FreePorts;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.downing.NodeAgent.State;
import io.pekkoraft.lease.StockSystems;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.StreamSupport;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.MailboxSelector;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.cluster.sharding.typed.javadsl.Entity;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;
import org.apache.pekko.cluster.sharding.typed.javadsl.ShardedDaemonProcess;
import org.apache.pekko.cluster.typed.ClusterSingleton;
import org.apache.pekko.cluster.typed.SingletonActor;
import org.apache.pekko.dispatch.Envelope;
import org.apache.pekko.dispatch.MailboxType;
import org.apache.pekko.dispatch.MessageQueue;
import org.apache.pekko.dispatch.UnboundedMailbox;
import scala.Option;

/**
 * A real Pekko Cluster in this JVM, with sharded entities, a daemon process and a singleton. All
 * these actors record where they run. The first three nodes are the voters of the coordination
 * group.
 */
final class GatedSystems implements AutoCloseable {
  static final String INCLUDE = "include classpath(\"pekko-raft-cluster.conf\")\n";

  private static final EntityTypeKey<String> KEY = EntityTypeKey.create(String.class, "thing");
  private static final List<String> ENTITIES = List.of("0", "1", "2", "3", "4", "5", "6", "7");
  private static final String DAEMON = "daemon";
  private static final String SINGLETON = "one";
  private static final String STOP = "stop";
  private static final Props OWN_MAILBOX = MailboxSelector.fromConfig("own-mailbox");

  /**
   * The timeouts are long enough for a busy machine. All traffic uses Artery, which a test can cut.
   */
  private static final String SETTINGS =
      """
      pekko {
        actor.provider = cluster
        log-dead-letters = off
        remote.artery { canonical.hostname = "127.0.0.1", advanced.test-mode = on }
        cluster.jmx.enabled = off
        cluster.sharding.number-of-shards = 8
        coordinated-shutdown { run-by-jvm-shutdown-hook = off, run-by-actor-system-terminate = off }
      }
      pekko-raft {
        lane.enabled = off
        heartbeat-interval = 100 ms
        election-timeout = 1500 ms
        downing { stop-after = 6 s, heal-within = 8 s }
      }
      own-mailbox.mailbox-type = "io.pekkoraft.downing.actor.GatedSystems$OwnMailbox"
      """;

  /** A custom mailbox that prefixes requests with "+", so that a test can see that it was used. */
  public static final class OwnMailbox implements MailboxType {
    public OwnMailbox(org.apache.pekko.actor.ActorSystem.Settings settings, Config config) {}

    @Override
    public MessageQueue create(
        Option<org.apache.pekko.actor.ActorRef> owner,
        Option<org.apache.pekko.actor.ActorSystem> system) {
      return new MarkingQueue();
    }
  }

  @SuppressWarnings("serial")
  private static final class MarkingQueue extends UnboundedMailbox.MessageQueue {
    @Override
    public void enqueue(org.apache.pekko.actor.ActorRef receiver, Envelope envelope) {
      boolean isQuestion = envelope.message() instanceof String text && !text.equals(STOP);
      super.enqueue(
          receiver,
          isQuestion ? envelope.copy("+" + envelope.message(), envelope.sender()) : envelope);
    }
  }

  private final Path directory;
  private final List<Integer> ports = FreePorts.take(5);
  private final Map<Integer, ActorSystem<Void>> systems = new TreeMap<>();
  private final Map<Integer, ActorRef<String>> singletons = new HashMap<>();
  private final AtomicInteger counter = new AtomicInteger();
  private final Map<Integer, Integer> nodeOfInstance = new ConcurrentHashMap<>();
  private final Map<String, Integer> newestInstance = new ConcurrentHashMap<>();
  private final Map<String, Integer> answered = new ConcurrentHashMap<>();
  private final Set<String> withOwnMailbox = ConcurrentHashMap.newKeySet();
  private final Set<String> withStopMessage = ConcurrentHashMap.newKeySet();
  private final Queue<String> overlaps = new ConcurrentLinkedQueue<>();

  GatedSystems(Path directory) {
    this.directory = directory;
  }

  /**
   * Starts the nodes. Node 0 is the oldest, so it runs the singleton and Sharding's coordinator.
   */
  void startAll(int count, String application) {
    IntStream.range(0, count).forEach(node -> start(node, 0, application));
    untilUp(0, count);
    untilAllAnswer(0);
  }

  void start(int node, int seed, String application) {
    String own =
        """
        pekko.remote.artery.canonical.port = %d
        pekko.cluster.seed-nodes = ["pekko://gated@127.0.0.1:%d"]
        pekko-raft.node { id = "%s", data-dir = "%s" }
        """
            .formatted(
                ports.get(node),
                ports.get(seed),
                node < 3 ? "n" + node : "",
                node < 3 ? data(node) : "");
    ActorSystem<Void> system =
        ActorSystem.create(
            Behaviors.empty(),
            "gated",
            ConfigFactory.load(
                ConfigFactory.parseString(SETTINGS + members(0, 1, 2) + own + application)));
    systems.put(node, system);
    var unused =
        ClusterSharding.get(system)
            .init(
                Entity.of(KEY, entity -> recording(entity.getEntityId(), node))
                    .withStopMessage(STOP)
                    .withEntityProps(OWN_MAILBOX));
    ShardedDaemonProcess.get(system)
        .init(String.class, DAEMON, 1, id -> recording(DAEMON, node), STOP);
    singletons.put(
        node,
        ClusterSingleton.get(system)
            .init(
                SingletonActor.of(recording(SINGLETON, node), SINGLETON)
                    .withStopMessage(STOP)
                    .withProps(OWN_MAILBOX)));
  }

  /** The setting that lists these nodes as the members. */
  String members(int... nodes) {
    return IntStream.of(nodes)
        .mapToObj(i -> "{ id = n%d, host = \"127.0.0.1\", port = %d }".formatted(i, ports.get(i)))
        .collect(Collectors.joining(", ", "pekko-raft.node.members = [", "]\n"));
  }

  Path data(int node) {
    return directory.resolve("n" + node);
  }

  /**
   * Returns an actor that records where it runs. A timer keeps it active even on a node that is cut
   * off.
   */
  private Behavior<String> recording(String name, int node) {
    return Behaviors.withTimers(timers -> {
      int instance = counter.incrementAndGet();
      nodeOfInstance.put(instance, node);
      timers.startTimerWithFixedDelay("0", Duration.ofMillis(20));
      return Behaviors.receive(String.class)
          .onMessageEquals(
              STOP,
              () -> {
                withStopMessage.add(name);
                return Behaviors.stopped();
              })
          .onAnyMessage(question -> {
            if (question.startsWith("+")) {
              withOwnMailbox.add(name);
            }
            if (newestInstance.merge(name, instance, Math::max) != instance) {
              overlaps.add(name + " on node " + node);
            }
            answered.merge(name, Integer.valueOf(question), Math::max);
            return Behaviors.same();
          })
          .onSignal(
              PostStop.class,
              stopped -> {
                nodeOfInstance.remove(instance);
                return Behaviors.same();
              })
          .build();
    });
  }

  ActorSystem<Void> get(int node) {
    return Objects.requireNonNull(systems.get(node));
  }

  RaftGroup member(int node) {
    return PekkoRaft.get(get(node)).group("coordination").orElseThrow();
  }

  ClusterIncidents incidents(int node) {
    return ClusterIncidents.of(get(node));
  }

  DowningStatus status(int node) {
    return DowningStatus.of(get(node));
  }

  /** The names of the actors that have got a stop message since the last call. */
  Set<String> takeStopped() {
    Set<String> taken = Set.copyOf(withStopMessage);
    withStopMessage.removeAll(taken);
    return taken;
  }

  void assertThatAllGotTheirStopMessages() {
    assertThat(takeStopped()).containsAll(ENTITIES).contains(DAEMON, SINGLETON);
  }

  void assertThatAllHaveTheirOwnMailboxes() {
    assertThat(withOwnMailbox).containsAll(ENTITIES).contains(SINGLETON).doesNotContain(DAEMON);
  }

  boolean runsAnything(int node) {
    return nodeOfInstance.containsValue(node);
  }

  void link(boolean passes, int node, int... others) {
    IntStream.of(others).forEach(other -> StockSystems.link(get(node), get(other), passes));
  }

  void leave(int... nodes) {
    beginShutdown(nodes);
    IntStream.of(nodes).forEach(this::untilEnded);
  }

  void beginShutdown(int... nodes) {
    for (int node : nodes) {
      var unused = CoordinatedShutdown.get(get(node)).runAll(CoordinatedShutdown.unknownReason());
    }
  }

  /** Ends the nodes without a handover. */
  void kill(int... nodes) {
    IntStream.of(nodes).forEach(node -> get(node).terminate());
    IntStream.of(nodes).forEach(this::untilEnded);
  }

  void ask(int node, int question) {
    String text = Integer.toString(question);
    ENTITIES.forEach(id -> ClusterSharding.get(get(node)).entityRefFor(KEY, id).tell(text));
    Objects.requireNonNull(singletons.get(node)).tell(text);
  }

  void untilAllAnswer(int asking) {
    int question = counter.incrementAndGet();
    until(
        "all entities and the singleton answer",
        () -> {
          ask(asking, question);
          return answered.values().stream().filter(last -> last >= question).count()
              > ENTITIES.size();
        });
  }

  /** Waits until all actors run. It sends no messages, so only remembered entities restart. */
  void untilAllRun() {
    until("all actors run", () -> nodeOfInstance.size() == ENTITIES.size() + 2);
  }

  void untilUp(int seenBy, int count) {
    until(
        count + " members are up, and no others exist",
        () ->
            StreamSupport.stream(Cluster.get(get(seenBy)).state().getMembers().spliterator(), false)
                .map(member -> member.status())
                .toList()
                .equals(Collections.nCopies(count, MemberStatus.up())));
  }

  void untilIs(State state, int... nodes) {
    until(
        "nodes are " + state,
        () -> IntStream.of(nodes).allMatch(node -> status(node).state() == state));
  }

  void untilEnded(int node) {
    until("node " + node + " has ended", () -> get(node).whenTerminated().isCompleted());
  }

  void until(String what, BooleanSupplier condition) {
    StockSystems.until(
        what,
        condition,
        () ->
            answered
                + " "
                + systems.keySet().stream()
                    .map(node -> DowningLog.of(get(node)).history())
                    .toList());
  }

  @Override
  public void close() {
    systems.values().forEach(ActorSystem::terminate);
    systems.keySet().forEach(this::untilEnded);
    assertThat(Set.copyOf(overlaps))
        .as("actors that handled a message after their successor had handled one")
        .isEmpty();
  }
}
