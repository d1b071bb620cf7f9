package io.pekkoraft.downing.actor;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import io.pekkoraft.coordination.actor.CoordinationSettings;
import io.pekkoraft.downing.DowningTimes;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The settings under {@code pekko-raft.downing}, which {@code reference.conf} explains.
 *
 * <p>A process grants node leases only if {@code downing.mode} enables that. It does not grant them
 * by default, because it needs the Cluster's timeouts to do so, and knows those only if it is
 * configured for the Cluster.
 *
 * @param group the name of the coordination group
 * @param interval how often a node reports to the group's leader to renew its node lease
 * @param holdsLease false in a process that only grants leases
 * @param trustsRefusals whether a refused connection is evidence that a process has ended
 */
public record DowningSettings(
    String group,
    Duration interval,
    DowningTimes times,
    boolean holdsLease,
    boolean trustsRefusals) {
  static final String MODE = "pekko-raft.downing.mode";
  private static final String STOP_AFTER = "pekko-raft.downing.stop-after";
  private static final Duration LONGEST = Duration.ofHours(1);

  public static boolean isEnabled(Config config) {
    return !config.getString(MODE).equals("off");
  }

  public static boolean holdsLease(Config config) {
    return config.getString(MODE).equals("on");
  }

  /**
   * @return null if downing is off
   * @throws ConfigException naming the key that is wrong
   */
  public static @Nullable DowningSettings of(Config config) {
    if (!isEnabled(config)) {
      return null;
    }
    if (!holdsLease(config) && !config.getString(MODE).equals("grant-only")) {
      throw bad(config, MODE, "must be off, grant-only or on");
    }
    CoordinationSettings group = CoordinationSettings.of(config.getConfig("pekko-raft"));
    Duration election = group.electionTimeout();
    DowningTimes times =
        new DowningTimes(
            election.toNanos(),
            group.handlerGrace().toNanos(),
            nanos(config, STOP_AFTER, election),
            nanos(config, "pekko-raft.downing.heal-within", election),
            group.driftBound());
    return new DowningSettings(
        group.group(),
        group.pingInterval(),
        times,
        holdsLease(config),
        config.getBoolean("pekko-raft.downing.trust-refusals"));
  }

  private static long nanos(Config config, String key, Duration election) {
    Duration value = config.getDuration(key);
    if (value.compareTo(election) < 0 || value.compareTo(LONGEST) > 0) {
      throw bad(
          config,
          key,
          "must be from pekko-raft.election-timeout (%d ms) to one hour, but is %d ms"
              .formatted(election.toMillis(), value.toMillis()));
    }
    return value.toNanos();
  }

  private static ConfigException bad(Config config, String key, String problem) {
    return new ConfigException.BadValue(config.getValue(key).origin(), key, problem);
  }

  public Duration electionTimeout() {
    return Duration.ofNanos(times.electionNanos());
  }

  String arbiterName() {
    return "pekko-raft-arbiter-" + group;
  }

  String agentName() {
    return "pekko-raft-cluster-node-" + group;
  }
}
