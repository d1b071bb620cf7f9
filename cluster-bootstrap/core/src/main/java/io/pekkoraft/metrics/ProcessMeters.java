package io.pekkoraft.metrics;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.pekkoraft.cluster.FailedSingletons;
import io.pekkoraft.cluster.backup.BackupAge;
import io.pekkoraft.cluster.backup.BackupSchedule;
import io.pekkoraft.cluster.backup.FetchedBackups;
import io.pekkoraft.cluster.config.ProductVersion;
import io.pekkoraft.cluster.directory.DiskSpace;
import io.pekkoraft.downing.Expulsion;
import io.pekkoraft.downing.NodeAgent;
import io.pekkoraft.downing.actor.ClusterIncidents;
import io.pekkoraft.downing.actor.DowningSettings;
import io.pekkoraft.downing.actor.DowningStatus;
import io.pekkoraft.transport.Transport;
import io.pekkoraft.transport.tls.Tls;
import java.time.Duration;
import java.util.Locale;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.annotation.InternalApi;

/**
 * Registers the process-wide meters: version, disk space, backups, singletons, downing and
 * certificate expiry.
 */
@InternalApi
public final class ProcessMeters {
  private ProcessMeters() {}

  static void bind(ActorSystem<?> system, MeterRegistry registry) {
    Gauge.builder("pekko.raft.build.info", () -> 1)
        .description("Always 1; the tag is the version of pekko-raft")
        .tag("version", ProductVersion.get())
        .register(registry);
    if (Tls.usesKeyStores(system.settings().config())) {
      certificate(registry, "members", Transport.of(system)::certificateSecondsLeft);
    }
    String cluster = system.settings().config().getString("pekko-raft.node.cluster");
    Gauge.builder("pekko.raft.singletons.failed", FailedSingletons.of(system)::count)
        .description("Singletons that this process holds although an exception has stopped them")
        .tag(RaftMetrics.CLUSTER, cluster)
        .register(registry);
    Duration every = BackupSchedule.Settings.of(system.settings().config()).every();
    if (!every.isZero()) {
      Gauge.builder("pekko.raft.backup.age", BackupAge.of(system)::seconds)
          .description(
              "Age of the last scheduled backup; NaN if another process writes the backups")
          .tag(RaftMetrics.CLUSTER, cluster)
          .baseUnit("seconds")
          .register(registry);
      Gauge.builder("pekko.raft.backup.interval", every::toSeconds)
          .description("The configured time between two scheduled backups")
          .tag(RaftMetrics.CLUSTER, cluster)
          .baseUnit("seconds")
          .register(registry);
    }
    FetchedBackups.interval(system.settings().config())
        .ifPresent(
            interval -> fetchedBackups(FetchedBackups.of(system), interval, cluster, registry));
    if (DowningSettings.holdsLease(system.settings().config())) {
      downing(DowningStatus.of(system), ClusterIncidents.of(system), cluster, registry);
    }
  }

  private static void fetchedBackups(
      FetchedBackups backups, Duration interval, String cluster, MeterRegistry registry) {
    Gauge.builder("pekko.raft.backup.fetched.age", backups::ageSeconds)
        .description(
            "Age of the last backup set that the command raft backup fetched; NaN if this node"
                + " knows none")
        .tag(RaftMetrics.CLUSTER, cluster)
        .baseUnit("seconds")
        .register(registry);
    Gauge.builder("pekko.raft.backup.fetched.awaited", backups::awaitedSeconds)
        .description(
            "How long this member has waited for a first fetched backup set; NaN after that")
        .tag(RaftMetrics.CLUSTER, cluster)
        .baseUnit("seconds")
        .register(registry);
    Gauge.builder("pekko.raft.backup.fetched.interval", interval::toSeconds)
        .description("The expected time between two runs of raft backup")
        .tag(RaftMetrics.CLUSTER, cluster)
        .baseUnit("seconds")
        .register(registry);
  }

  static void disk(DiskSpace disk, Tags tags, MeterRegistry registry) {
    Gauge.builder("pekko.raft.disk.free", () -> disk.recent().freeBytes())
        .description("Free space on the volume of the data directory")
        .baseUnit("bytes")
        .tags(tags)
        .register(registry);
    Gauge.builder("pekko.raft.disk.needed", () -> disk.recent().neededBytes())
        .description("With less free space than this, the disk is low on space")
        .baseUnit("bytes")
        .tags(tags)
        .register(registry);
  }

  private static void downing(
      DowningStatus status, ClusterIncidents incidents, String cluster, MeterRegistry registry) {
    for (NodeAgent.State state : NodeAgent.State.values()) {
      Gauge.builder("pekko.raft.downing.state", () -> status.state() == state ? 1 : 0)
          .description("1 if this Cluster node's entities and singletons are in the tagged state")
          .tag("state", state.name().toLowerCase(Locale.ROOT))
          .tag(RaftMetrics.CLUSTER, cluster)
          .register(registry);
    }
    Gauge.builder("pekko.raft.downing.stuck", () -> incidents.isStuckAtCut() ? 1 : 0)
        .description("1 on the leader while expelling cut-off nodes would lose a majority")
        .tag(RaftMetrics.CLUSTER, cluster)
        .register(registry);
    FunctionCounter.builder("pekko.raft.downing.pauses", status, DowningStatus::pauses)
        .description("How often the lease of this Cluster node has lapsed")
        .tag(RaftMetrics.CLUSTER, cluster)
        .register(registry);
    FunctionCounter.builder("pekko.raft.downing.stops", status, DowningStatus::stops)
        .description(
            "How often a pause without a lease lasted until the entities and singletons were"
                + " stopped")
        .tag(RaftMetrics.CLUSTER, cluster)
        .register(registry);
    for (Expulsion.Cause cause : Expulsion.Cause.values()) {
      FunctionCounter.builder(
              "pekko.raft.downing.expulsions", incidents, all -> (double) all.expulsions(cause))
          .description("Expulsions from the Cluster that this node has learned of")
          .tag("cause", cause.name().toLowerCase(Locale.ROOT))
          .tag(RaftMetrics.CLUSTER, cluster)
          .register(registry);
    }
  }

  /** Registers the remaining lifetime of a certificate, tagged with its purpose. */
  public static void certificate(MeterRegistry registry, String use, Supplier<Number> secondsLeft) {
    Gauge.builder("pekko.raft.certificate.expiry", secondsLeft)
        .description("Time until this process's certificate expires")
        .baseUnit("seconds")
        .tag("use", use)
        .register(registry);
  }
}
