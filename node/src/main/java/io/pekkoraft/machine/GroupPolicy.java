package io.pekkoraft.machine;

import io.pekkoraft.api.StateMachine;
import io.pekkoraft.rules.AutopilotSettings;
import java.time.Duration;

/**
 * Who changes the members of a group, who chooses its leader, and whether it may sleep or wait.
 *
 * <p>The settings of the autopilot and of spreading apply to a whole process. A group gets them
 * only through its policy, which gives each decision to one owner, so none undoes another's work.
 * An operator may still change any group, and a leader that cannot work always makes way.
 */
public enum GroupPolicy {
  /** The autopilot owns the members. */
  APPLICATION,

  /** The autopilot owns the members. The leader is not spread, because all leases depend on it. */
  COORDINATION,

  /** A partition of the journal that all members store. The autopilot owns the members. */
  PARTITION,

  /** A partition of the journal whose members the placement owns. */
  PLACED_PARTITION,

  /**
   * The group with the placement table. The autopilot chooses the voters, but removes nobody: a
   * node needs its member of this group to give up its replicas.
   */
  PLACEMENT;

  /** Who moves the leadership away from a leader that works. */
  public enum LeaderChoice {
    NOBODY,
    PREFERRED_LEADERS,
    SPREAD_WITH_APPLICATION,
    SPREAD_WITH_JOURNAL
  }

  public static GroupPolicy of(StateMachine machine) {
    return machine instanceof SystemMachine system ? system.policy() : APPLICATION;
  }

  /** Returns the part of the process's autopilot that applies to such a group. */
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
   * Returns the owner of the leadership.
   *
   * @param spreads whether the settings of spreading include the group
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

  /** Whether the group's users wait while its leader holds no lease. Such a group never sleeps. */
  public boolean needsLease() {
    return this != APPLICATION;
  }

  /** Whether the group waits for its turn among those of its process, to start and to elect. */
  public boolean takesTurns() {
    return this == APPLICATION;
  }

  /**
   * Whether readers wait at followers for new entries. The leader then tells the followers of a
   * commit soon, and not only with the next entry or regular heartbeat.
   */
  public boolean isReadAtFollowers() {
    return this == PARTITION || this == PLACED_PARTITION;
  }
}
