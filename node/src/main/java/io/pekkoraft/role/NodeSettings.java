package io.pekkoraft.role;

import io.pekkoraft.annotation.StableApi;
import io.pekkoraft.rules.AutopilotSettings;
import io.pekkoraft.rules.LeaderLease;
import java.time.Duration;
import org.apache.pekko.annotation.InternalApi;

/**
 * The protocol settings of a member, which should be the same on all members of a group. In
 * production they come from the configuration under {@code pekko-raft}.
 *
 * @param heartbeatInterval how often the leader sends heartbeats
 * @param electionTimeout the minimum time without a leader before a member tries to get elected.
 *     The actual time is random, up to twice this value (Raft 5.2)
 * @param driftBound the largest fraction by which a clock may run fast or slow
 * @param maxAppendEntries the maximum number of entries in one append message
 * @param maxAppendBytes the maximum payload of one append message, unless a single entry is larger.
 *     It should be well below Artery's frame size
 * @param maxInflightAppends the maximum number of unanswered append messages to one follower
 * @param maxCommandBytes the maximum size of a client's command
 * @param maxUncommittedBytes the maximum total size of the commands that are waiting to be
 *     committed
 * @param retainedLogBytes how much memory the log may take before a snapshot is taken
 * @param snapshotPartBytes the size of the parts in which a snapshot is sent
 * @param autopilot the membership changes that a leader makes automatically
 * @param snapshots when to take a snapshot before the log reaches {@code retainedLogBytes}
 */
@StableApi
public record NodeSettings(
    Duration heartbeatInterval,
    Duration electionTimeout,
    double driftBound,
    int maxAppendEntries,
    int maxAppendBytes,
    int maxInflightAppends,
    int maxCommandBytes,
    long maxUncommittedBytes,
    long retainedLogBytes,
    int snapshotPartBytes,
    AutopilotSettings autopilot,
    SnapshotSettings snapshots) {

  /**
   * A heartbeat every 50 ms and an election timeout of 500 ms. The other values are those of {@code
   * reference.conf}.
   */
  public static final NodeSettings DEFAULTS =
      new NodeSettings(
          Duration.ofMillis(50),
          Duration.ofMillis(500),
          0.1,
          4096,
          96 * 1024,
          16,
          1028 * 1024,
          16L * 1024 * 1024,
          32L * 1024 * 1024,
          96 * 1024);

  /**
   * The autopilot, which changes the membership automatically, must wait at least this many
   * election timeouts before it treats a silent member as permanently lost. That wait outlasts a
   * restart or a short network partition.
   */
  private static final int GONE_ELECTION_TIMEOUTS = 10;

  /**
   * Creates settings without automatic membership changes, and with the default snapshot settings.
   */
  public NodeSettings(
      Duration heartbeatInterval,
      Duration electionTimeout,
      double driftBound,
      int maxAppendEntries,
      int maxAppendBytes,
      int maxInflightAppends,
      int maxCommandBytes,
      long maxUncommittedBytes,
      long retainedLogBytes,
      int snapshotPartBytes) {
    this(
        heartbeatInterval,
        electionTimeout,
        driftBound,
        maxAppendEntries,
        maxAppendBytes,
        maxInflightAppends,
        maxCommandBytes,
        maxUncommittedBytes,
        retainedLogBytes,
        snapshotPartBytes,
        AutopilotSettings.OFF,
        SnapshotSettings.DEFAULTS);
  }

  /**
   * Validates the settings.
   *
   * @throws IllegalArgumentException if a value is out of range; the message names it
   */
  public NodeSettings {
    require(
        heartbeatInterval.compareTo(Duration.ofMillis(1)) >= 0,
        "heartbeat-interval is " + millis(heartbeatInterval) + "; it must be at least 1 ms");
    require(
        electionTimeout.compareTo(heartbeatInterval.multipliedBy(3)) >= 0,
        "election-timeout is "
            + millis(electionTimeout)
            + "; it must be at least three times heartbeat-interval, which is "
            + millis(heartbeatInterval));
    require(
        driftBound >= 0 && driftBound < 0.5,
        "clock-drift-bound is " + driftBound + "; it must be at least 0 and below 0.5");
    require(maxAppendEntries > 0, "max-append-entries must be positive");
    require(maxAppendBytes > 0, "max-append-bytes must be positive");
    require(maxInflightAppends > 0, "max-inflight-appends must be positive");
    require(maxCommandBytes > 0, "max-command-bytes must be positive");
    require(
        maxUncommittedBytes >= maxCommandBytes,
        "max-uncommitted-bytes is "
            + maxUncommittedBytes
            + "; it must be at least max-command-bytes, which is "
            + maxCommandBytes);
    require(retainedLogBytes > 0, "retained-log-bytes must be positive");
    require(snapshotPartBytes > 0, "snapshot-part-bytes must be positive");
    autopilot.requireLongerThan(electionTimeout.multipliedBy(GONE_ELECTION_TIMEOUTS));
  }

  /** Returns a copy with another heartbeat interval and election timeout. */
  public NodeSettings with(Duration otherHeartbeatInterval, Duration otherElectionTimeout) {
    return new NodeSettings(
        otherHeartbeatInterval,
        otherElectionTimeout,
        driftBound,
        maxAppendEntries,
        maxAppendBytes,
        maxInflightAppends,
        maxCommandBytes,
        maxUncommittedBytes,
        retainedLogBytes,
        snapshotPartBytes,
        autopilot,
        snapshots);
  }

  /** Returns a copy with other autopilot settings. */
  public NodeSettings with(AutopilotSettings other) {
    return new NodeSettings(
        heartbeatInterval,
        electionTimeout,
        driftBound,
        maxAppendEntries,
        maxAppendBytes,
        maxInflightAppends,
        maxCommandBytes,
        maxUncommittedBytes,
        retainedLogBytes,
        snapshotPartBytes,
        other,
        snapshots);
  }

  /** Returns a copy with other snapshot settings. */
  public NodeSettings with(SnapshotSettings other) {
    return new NodeSettings(
        heartbeatInterval,
        electionTimeout,
        driftBound,
        maxAppendEntries,
        maxAppendBytes,
        maxInflightAppends,
        maxCommandBytes,
        maxUncommittedBytes,
        retainedLogBytes,
        snapshotPartBytes,
        autopilot,
        other);
  }

  private static String millis(Duration duration) {
    return duration.toMillis() + " ms";
  }

  private static void require(boolean condition, String message) {
    if (!condition) {
      throw new IllegalArgumentException(message);
    }
  }

  @InternalApi
  public long electionTimeoutNanos() {
    return electionTimeout.toNanos();
  }

  @InternalApi
  public long leaseNanos() {
    return LeaderLease.durationNanos(electionTimeout.toNanos(), driftBound);
  }
}
