package io.pekkoraft.metrics;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.FunctionTimer;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.pekkoraft.annotation.StableApi;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.cluster.RaftMember;
import io.pekkoraft.cluster.SystemService;
import io.pekkoraft.cluster.SystemServices;
import io.pekkoraft.cluster.member.LocalMember;
import io.pekkoraft.log.GroupIdentity;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.node.NodeObservers;
import io.pekkoraft.observe.GroupNames;
import io.pekkoraft.persistence.wal.WalStores;
import io.pekkoraft.persistence.wal.store.WalCounters;
import io.pekkoraft.role.context.NodeObserver;
import io.pekkoraft.transport.Transport;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.annotation.DoNotInherit;
import org.jspecify.annotations.Nullable;

/**
 * Publishes the metrics of an actor system's members to a Micrometer registry. {@code
 * docs/operations/metrics.md} lists the main meters. The application needs the dependency {@code
 * io.micrometer:micrometer-core}.
 *
 * <pre>{@code
 * MeterRegistry registry = new SimpleMeterRegistry();
 * RaftMetrics.bind(system, registry); // before any group starts
 * RaftGroup counter = PekkoRaft.get(system).start("counter", new Counter());
 * }</pre>
 */
@StableApi
@DoNotInherit
public final class RaftMetrics {
  static final String CLUSTER = "cluster";

  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

  /**
   * The shared tag of all groups that have no meters of their own. It is not a valid group name.
   */
  private static final String OTHER_GROUPS = "(other)";

  /** Groups without their own meters are asked for their status only at every fifth poll. */
  private static final int POLLS_FOR_OTHERS = 5;

  private static final String JOURNAL = "pekko-raft.persistence.journal";
  private static final WalCounters NOTHING = new WalCounters(0, 0, 0, 0, 0, 0);

  private final ActorSystem<?> system;
  private final MeterRegistry registry;
  private final String cluster;
  private final List<String> metered;
  private final GroupCounts counts;
  private long polls;
  private boolean hasDiskMeters;

  /** Guarded by this object, as is {@link #hosted}. */
  private final Map<String, GroupMeters> groups = new HashMap<>();

  /**
   * The groups that {@link PekkoRaft#group} has returned at least once since their member last
   * started. When that method stops returning one of these groups, the group has been deleted. A
   * group that it has never returned may just be starting, because a member can start shortly
   * before {@code PekkoRaft} knows its group.
   */
  private final Set<String> hosted = new HashSet<>();

  private RaftMetrics(ActorSystem<?> system, MeterRegistry registry) {
    this.system = system;
    this.registry = registry;
    this.metered = system.settings().config().getStringList("pekko-raft.metered-groups");
    this.counts = new GroupCounts(registry);
    this.cluster = system.settings().config().getString("pekko-raft.node.cluster");
  }

  /**
   * Registers meters in {@code registry} for all members that are started in {@code system} from
   * now on. It also registers meters for the members of the replicated journal and the coordination
   * group, even if they are already running. Call this method once, before you start groups of your
   * own.
   */
  public static void bind(ActorSystem<?> system, MeterRegistry registry) {
    RaftMetrics metrics = new RaftMetrics(system, registry);
    NodeObservers.add(system, metrics::observe);
    metrics.countFlushes();
    metrics.countDrops();
    ProcessMeters.bind(system, registry);
    if (SystemServices.isAnyEnabled(system)) {
      for (SystemService service : SystemServices.of(system)) {
        service.addMeters(new ServiceMeters(service, registry, metrics.cluster));
      }
    }
    var unused =
        system
            .scheduler()
            .scheduleAtFixedRate(
                POLL_INTERVAL, POLL_INTERVAL, metrics::poll, system.executionContext());
  }

  /**
   * Returns the observer for a member. A member that rejoins, for example after a disk loss, keeps
   * the same meters.
   */
  private synchronized NodeObserver observe(GroupIdentity group, NodeId self) {
    String name = group.group();
    if (PekkoRaft.get(system).group(name).isPresent()) {
      hosted.add(name);
    } else {
      hosted.remove(name);
    }
    counts.add(cluster, name, self);
    String tag = GroupNames.matches(metered, name) ? name : OTHER_GROUPS;
    return groups.computeIfAbsent(
        name, absent -> new GroupMeters(registry, cluster, tag, self.toString()));
  }

  /** Updates the gauges, and removes the meters of deleted groups. */
  private synchronized void poll() {
    new HashMap<>(groups).forEach(this::pollGroup);
    polls++;
  }

  private void pollGroup(String name, GroupMeters meters) {
    Optional<RaftMember> member = PekkoRaft.get(system).group(name);
    boolean hasOwnMeters = GroupNames.matches(metered, name);
    if (member.isPresent()) {
      hosted.add(name);
      if (!hasDiskMeters && member.get() instanceof LocalMember local) {
        hasDiskMeters = true;
        Tags tags = Tags.of(CLUSTER, cluster, "node", local.identity().node().toString());
        ProcessMeters.disk(local.diskSpace(), tags, registry);
      }
      if (hasOwnMeters) {
        meters.update(member.get().waitingEffects());
        var unused =
            member
                .get()
                .why()
                .thenAccept(why -> {
                  meters.update(why);
                  counts.update(why.status(), meters.isAsleep());
                });
      } else if (polls % POLLS_FOR_OTHERS == 0) {
        var unused =
            member.get().status().thenAccept(status -> counts.update(status, meters.isAsleep()));
      }
    } else if (hosted.remove(name)) {
      groups.remove(name);
      counts.remove(name);
      if (hasOwnMeters) {
        meters.remove();
      }
    }
  }

  // --- the write-ahead log, which all groups share

  private void countFlushes() {
    FunctionTimer.builder(
            "pekko.raft.log.flushes",
            this,
            metrics -> metrics.log().flushes(),
            metrics -> metrics.log().flushNanos(),
            TimeUnit.NANOSECONDS)
        .description("How often the log was flushed to disk, and how long that took")
        .tag(CLUSTER, cluster)
        .register(registry);
    countQueue();
    count("pekko.raft.log.events", "Events written to the log", null, WalCounters::events);
    count("pekko.raft.log.written", "Bytes written to the log", "bytes", WalCounters::bytes);
  }

  private void countQueue() {
    Gauge.builder("pekko.raft.log.queued", this, metrics -> metrics.log().queuedBytes())
        .description("Bytes waiting to be written to the log")
        .baseUnit("bytes")
        .tag(CLUSTER, cluster)
        .register(registry);
    Gauge.builder(
            "pekko.raft.log.queue.limit",
            () -> system.settings().config().getBytes(JOURNAL + ".max-queued-bytes"))
        .description("Limit of queued bytes, above which members have to wait")
        .baseUnit("bytes")
        .tag(CLUSTER, cluster)
        .register(registry);
  }

  private void countDrops() {
    Transport transport = Transport.of(system);
    for (Transport.Drop why : Transport.Drop.values()) {
      FunctionCounter.builder("pekko.raft.transport.dropped", transport, it -> it.dropped(why))
          .description("Messages between processes that were dropped here")
          .tag("cause", why.name().toLowerCase(Locale.ROOT))
          .tag(CLUSTER, cluster)
          .register(registry);
    }
  }

  private void count(
      String name, String description, @Nullable String unit, ToLongFunction<WalCounters> value) {
    FunctionCounter.builder(name, this, metrics -> value.applyAsLong(metrics.log()))
        .description(description)
        .baseUnit(unit)
        .tag(CLUSTER, cluster)
        .register(registry);
  }

  /** Returns the counters of the write-ahead log, or zeros if it is not open. */
  private WalCounters log() {
    String directory = system.settings().config().getString("pekko-raft.node.data-dir");
    try {
      return WalStores.get(Adapter.toClassic(system))
          .counters(Path.of(directory).resolve("journal"));
    } catch (IllegalStateException notOpen) {
      return NOTHING;
    }
  }
}
