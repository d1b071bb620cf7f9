package io.pekkoraft.machine;

import io.pekkoraft.api.StateMachine;
import io.pekkoraft.rules.AutopilotSettings;
import java.time.Duration;

/**
 * Decides which component changes a group's members and chooses its leader. It also decides whether
 * the group may sleep when idle, and whether its starts and elections are staggered with those of
 * other groups.
 *
 * <p>The settings of the autopilot and of leader spreading apply to a whole process. The policy
 * filters them for each group, so that each decision has one owner and components do not undo each
 * other's work. An operator may still change any group, and a leader that cannot work always steps
 * down.
 */
public enum GroupPolicy {
  /** A group of the application. The autopilot manages its members. */
  APPLICATION,

  /**
   * The coordination group. The autopilot manages its members. The group is exempt from leader
   * spreading, because all leases depend on its leader.
   */
  COORDINATION,

  /** A journal partition that all members store. The autopilot manages its members. */
  PARTITION,

  /**
   * A journal partition that only some nodes store. The journal's placement table determines its
   * members.
   */
  PLACED_PARTITION,

  /**
   * The group that holds the journal's placement table. The autopilot chooses the voters, but
   * removes no member, because a node can give up its partitions only while it is a member of this
   * group.
   */
  PLACEMENT;

  /** The factor by which a partition's commands may exceed {@code max-command-bytes}. */
  private static final long PARTITION_FACTOR = 4;

  /**
   * The upper limit for a partition's commands, which must fit into an 8 MiB message together with
   * the headers.
   */
  private static final long MAX_ENLARGED_BYTES = (8 << 20) - (64 << 10);

  /** The mechanism that may move the leadership away from a healthy leader. */
  public enum LeaderChoice {
    NOBODY,
    PREFERRED_LEADERS,
    SPREAD_WITH_APPLICATION,
    SPREAD_WITH_JOURNAL
  }

  public static GroupPolicy of(StateMachine machine) {
    return machine instanceof SystemMachine system ? system.policy() : APPLICATION;
  }

  /** Returns the autopilot settings of the process, restricted by this policy. */
  public AutopilotSettings autopilot(AutopilotSettings ofProcess) {
    Duration replaceAfter = this == PLACED_PARTITION ? null : ofProcess.replaceAfter();
    boolean removes = this != PLACED_PARTITION && this != PLACEMENT;
    return new AutopilotSettings(
        replaceAfter,
        removes ? ofProcess.removeAfter() : null,
        ofProcess.voters(),
        ofProcess.promoteAfter(),
        ofProcess.preferredLeaders(),
        ofProcess.preferAfter(),
        ofProcess.demoteExtraVoters());
  }

  /**
   * Returns the size of the largest command that the group accepts. A journal partition accepts
   * more than {@code max-command-bytes}, because there the setting limits only the application's
   * own bytes. The command also holds each event's writer id, manifest and tags, which can be
   * larger than the event itself.
   */
  public int maxCommandBytes(int configuredBytes, long maxUncommittedBytes) {
    if (this != PARTITION && this != PLACED_PARTITION) {
      return configuredBytes;
    }
    long room = Math.min(MAX_ENLARGED_BYTES, maxUncommittedBytes);
    return (int) Math.max(configuredBytes, Math.min(PARTITION_FACTOR * configuredBytes, room));
  }

  /**
   * Returns the mechanism that chooses the group's leader.
   *
   * @param spreads whether leader spreading is enabled for the group
   */
  public LeaderChoice leaderChoice(AutopilotSettings autopilot, boolean spreads) {
    if (!autopilot.preferredLeaders().isEmpty()) {
      return LeaderChoice.PREFERRED_LEADERS;
    }
    if (!spreads || this == COORDINATION) {
      return LeaderChoice.NOBODY;
    }
    return this == APPLICATION
        ? LeaderChoice.SPREAD_WITH_APPLICATION
        : LeaderChoice.SPREAD_WITH_JOURNAL;
  }

  /**
   * Whether the group's users have to wait whenever its leader holds no lease. Such a group never
   * sleeps when idle, so that its leader keeps renewing the lease.
   */
  public boolean needsLease() {
    return this != APPLICATION;
  }

  /**
   * Returns whether the group's starts and elections are staggered with those of the other groups
   * in its process.
   */
  public boolean takesTurns() {
    return this == APPLICATION;
  }

  /**
   * Whether readers on the followers wait for new entries. If so, the leader announces each commit
   * promptly, instead of waiting for the next entry or regular heartbeat.
   */
  public boolean isReadAtFollowers() {
    return this == PARTITION || this == PLACED_PARTITION;
  }

  /**
   * Whether a follower may treat the writes that it forwarded as committed before the leader does.
   * The leader's lease then no longer proves that its state has all confirmed writes. So every read
   * must go through the member, and none may access the state machine directly.
   */
  public boolean commitsAtFollowers() {
    return this == PARTITION || this == PLACED_PARTITION;
  }
}
