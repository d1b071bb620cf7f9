package io.pekkoraft.lease;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.pekkoraft.cluster.FreePorts;
import io.pekkoraft.testing.Waiting;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.coordination.lease.javadsl.Lease;
import org.apache.pekko.coordination.lease.javadsl.LeaseProvider;
import org.apache.pekko.remote.RARP;
import org.apache.pekko.remote.RemoteTransport;
import org.apache.pekko.remote.transport.ThrottlerTransportAdapter;

/**
 * Runs several actor systems in one JVM, as a Pekko Cluster over Artery. The first three host the
 * coordination group. Links between the systems can be cut.
 */
@SuppressWarnings("deprecation") // Artery's test mode uses the commands of classic remoting.
public final class StockSystems implements AutoCloseable {
  private static final String NAME = "stock";
  private static final String IDS = "abcde";
  private static final int MEMBERS = 3;
  private static final Duration PATIENCE = Duration.ofMinutes(1);

  /** A typical application's Cluster settings, but with short timeouts. */
  private static final String BASE =
      """
      pekko {
        loglevel = WARNING
        actor.provider = cluster
        remote.artery {
          canonical.hostname = "127.0.0.1"
          advanced.test-mode = on
          advanced.compression.actor-refs.max = off
        }
        cluster {
          jmx.multi-mbeans-in-same-jvm = on
          gossip-interval = 200ms
          leader-actions-interval = 200ms
          unreachable-nodes-reaper-interval = 200ms
          periodic-tasks-initial-delay = 200ms
          failure-detector {
            implementation-class = io.pekkoraft.lease.FaultDetector
            heartbeat-interval = 200ms
            acceptable-heartbeat-pause = 2s
          }
          downing-provider-class = "org.apache.pekko.cluster.sbr.SplitBrainResolverProvider"
          split-brain-resolver { active-strategy = keep-majority, stable-after = 2s }
          distributed-data.durable.keys = []
          sharding.distributed-data.durable.keys = []
        }
        coordinated-shutdown {
          exit-jvm = off
          run-by-jvm-shutdown-hook = off
          run-by-actor-system-terminate = off
        }
      }
      pekko.actor.typed.extensions = ["io.pekkoraft.cluster.PekkoRaft$Id"]
      pekko-raft.coordination.start = at-once
      # The tests can cut only Artery, so all traffic must use it.
      pekko-raft.lane.enabled = off
      pekko-raft.lease { heartbeat-timeout = 3s, lease-operation-timeout = 3s }
      """;

  private final List<ActorSystem<Void>> systems = new ArrayList<>();

  private StockSystems() {}

  /**
   * @param application settings that override the base configuration
   */
  static StockSystems start(int count, Path directory, String application) {
    StockSystems started = new StockSystems();
    List<Integer> ports = FreePorts.take(count);
    for (int i = 0; i < count; i++) {
      Config config =
          ConfigFactory.parseString(own(i, ports, directory))
              .withFallback(ConfigFactory.parseString(application))
              .withFallback(ConfigFactory.parseString(BASE))
              .withFallback(ConfigFactory.load());
      started.systems.add(ActorSystem.create(Behaviors.empty(), NAME, config.resolve()));
      // The systems start one after the other, so that their order by age in the Cluster is known.
      started.untilAllAreUp();
    }
    IntStream.range(0, count).forEach(started::untilServed);
    return started;
  }

  private void untilServed(int i) {
    Lease lease = lease(i, "served", "system " + i);
    until(
        "system " + i + " gets a lease",
        () -> lease.acquire().toCompletableFuture().exceptionally(failure -> false).join());
    until("system " + i + " gives it back", () -> released(lease));
  }

  /** Releases the lease, and returns false if the outcome is unknown. */
  static boolean released(Lease lease) {
    return lease.release().toCompletableFuture().exceptionally(failure -> false).join();
  }

  private void untilAllAreUp() {
    IntStream.range(0, systems.size())
        .forEach(
            i -> until("every node sees all members as up", () -> membersUp(i) == systems.size()));
  }

  private static String own(int i, List<Integer> ports, Path directory) {
    String members =
        IntStream.range(0, MEMBERS)
            .mapToObj(member ->
                "{ id = %s, host = \"127.0.0.1\", port = %d }"
                    .formatted(IDS.charAt(member), ports.get(member)))
            .collect(Collectors.joining(", "));
    return """
    pekko.remote.artery.canonical.port = %d
    pekko.cluster.seed-nodes = ["pekko://%s@127.0.0.1:%d"]
    pekko-raft.node { id = %s, data-dir = "%s", members = [ %s ] }
    """
        .formatted(
            ports.get(i),
            NAME,
            ports.get(0),
            i < MEMBERS ? IDS.charAt(i) : "\"\"",
            directory.resolve("system-" + i),
            members);
  }

  ActorSystem<Void> get(int i) {
    return systems.get(i);
  }

  /** Returns the owner name that Pekko uses for this system's leases. */
  String hostPort(int i) {
    return Cluster.get(get(i)).selfMember().address().hostPort();
  }

  Lease lease(int i, String name, String owner) {
    return LeaseProvider.get(get(i)).getLease(name, "pekko-raft.lease", owner);
  }

  @SuppressWarnings("ReferenceEquality") // identity is meant
  int membersUp(int seenBy) {
    int up = 0;
    for (var member : Cluster.get(get(seenBy)).state().getMembers()) {
      up += member.status() == MemberStatus.up() ? 1 : 0;
    }
    return up;
  }

  boolean isTerminated(int i) {
    return get(i).whenTerminated().isCompleted();
  }

  /** Terminates a system without a handover and without leaving the Cluster. */
  void end(int i) {
    systems.forEach(FaultDetector::expectFaults);
    get(i).terminate();
    until("system " + i + " has ended", () -> isTerminated(i));
  }

  // --- the network

  /** Cuts or restores the link between two systems. */
  void link(int one, int other, boolean passes) {
    systems.forEach(FaultDetector::expectFaults);
    link(get(one), get(other), passes);
  }

  /** Cuts or restores the link between any two systems that run Artery in test mode. */
  public static void link(ActorSystem<?> one, ActorSystem<?> other, boolean passes) {
    ThrottlerTransportAdapter.ThrottleMode mode =
        passes
            ? ThrottlerTransportAdapter.Unthrottled$.MODULE$
            : ThrottlerTransportAdapter.Blackhole$.MODULE$;
    throttle(one, other, mode);
    throttle(other, one, mode);
  }

  private static void throttle(
      ActorSystem<?> at, ActorSystem<?> peer, ThrottlerTransportAdapter.ThrottleMode mode) {
    RemoteTransport transport = ((RARP) RARP.apply(at)).provider().transport();
    var unused =
        transport.managementCommand(
            new ThrottlerTransportAdapter.SetThrottle(peer.address(), bothDirections(), mode));
  }

  /** Loads a nested Scala object by reflection, because Java source cannot refer to it. */
  private static ThrottlerTransportAdapter.Direction bothDirections() {
    try {
      return (ThrottlerTransportAdapter.Direction)
          Class.forName(ThrottlerTransportAdapter.Direction.class.getName() + "$Both$")
              .getField("MODULE$")
              .get(null);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("another version of Pekko?", e);
    }
  }

  // --- time

  static void until(String what, BooleanSupplier condition) {
    until(what, condition, () -> "");
  }

  public static void until(String what, BooleanSupplier condition, Supplier<?> evidence) {
    Waiting.until(Waiting.await(what).atMost(PATIENCE), condition::getAsBoolean, evidence);
  }

  @Override
  public void close() {
    systems.forEach(ActorSystem::terminate);
    for (ActorSystem<Void> system : systems) {
      system.getWhenTerminated().toCompletableFuture().join();
    }
  }
}
