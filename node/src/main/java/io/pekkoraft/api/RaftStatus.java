package io.pekkoraft.api;

import io.pekkoraft.annotation.StableApi;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.GroupIdentity;
import io.pekkoraft.log.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * One member's view of itself and its group at one instant. Later releases will add components, so
 * call the accessors and do not use a record pattern.
 *
 * @param group the identity of the group
 * @param node the member that reports this status
 * @param role its present role
 * @param term its current term
 * @param leader the leader of that term, or null if the member knows of none
 * @param commitIndex the index of the last entry that is known to be committed
 * @param appliedIndex the index of the last entry that its state machine has applied
 * @param durableIndex the index of the last entry on its disk
 * @param lastIndex the index of the last entry in its log
 * @param firstIndex the index of the first entry that is still in its log
 * @param snapshotIndex the index of the last entry in its newest snapshot, or 0 if it has no
 *     snapshot
 * @param configuration the members of the group
 * @param reason why there is no leader, or why this member does not take part or has stopped
 *     applying commands; empty if there is no problem
 * @param stopped where and why this member has stopped applying commands although it still takes
 *     part; null if it has not stopped
 * @param progress the progress of each member if this member is the leader, and otherwise empty
 * @param autopilot the last membership change that this member made automatically as the leader, or
 *     why it cannot make one that is needed; empty if there is nothing to report
 * @param removed true if the member was told that it has been removed from the group. In that case
 *     {@code reason} says what to do
 * @param age an upper bound on the staleness of its state: the member has applied all commands that
 *     were confirmed at least this long ago. It is null if unknown, for example before the member
 *     has caught up after a start. The leader of an idle group may tell the members to sleep, which
 *     suspends heartbeats. The time asleep does not count towards the age. A sleeping member
 *     reports an age of at most one second, even if the leader's last messages before the sleep
 *     arrived late
 * @param version the version of the state machine that is active at {@code appliedIndex}
 * @param conditions the problems in {@code reason} that affect the member's {@link RaftHealth} and
 *     have no component of their own
 */
@StableApi
public record RaftStatus(
    GroupIdentity group,
    NodeId node,
    Role role,
    long term,
    @Nullable NodeId leader,
    long commitIndex,
    long appliedIndex,
    long durableIndex,
    long lastIndex,
    long firstIndex,
    long snapshotIndex,
    Configuration configuration,
    String reason,
    @Nullable StoppedApplying stopped,
    List<MemberProgress> progress,
    String autopilot,
    boolean removed,
    @Nullable Duration age,
    int version,
    Set<Condition> conditions) {

  /** Creates the status of a member that is not the leader and applies commands normally. */
  public RaftStatus(
      GroupIdentity group,
      NodeId node,
      Role role,
      long term,
      @Nullable NodeId leader,
      long commitIndex,
      long appliedIndex,
      long durableIndex,
      long lastIndex,
      long firstIndex,
      long snapshotIndex,
      Configuration configuration,
      String reason) {
    this(
        group,
        node,
        role,
        term,
        leader,
        commitIndex,
        appliedIndex,
        durableIndex,
        lastIndex,
        firstIndex,
        snapshotIndex,
        configuration,
        reason,
        null,
        List.of(),
        "",
        false,
        null,
        1,
        Set.of());
  }

  /**
   * Returns the number of entries in this leader's log that a member does not have. The result is
   * empty if this member is not the leader, or if the other member has not yet reported the end of
   * its own log.
   */
  public OptionalLong lag(NodeId member) {
    return progress.stream()
        .filter(known -> known.member().equals(member))
        .filter(known -> known.lacks() < lastIndex || known.snapshotBytes() > 0)
        .mapToLong(MemberProgress::lacks)
        .findFirst();
  }

  /** Returns whether the member is in this condition. */
  public boolean has(Condition condition) {
    return conditions.contains(condition);
  }

  /** Returns a copy with another reason. */
  public RaftStatus withReason(String other) {
    return new RaftStatus(
        group,
        node,
        role,
        term,
        leader,
        commitIndex,
        appliedIndex,
        durableIndex,
        lastIndex,
        firstIndex,
        snapshotIndex,
        configuration,
        other,
        stopped,
        progress,
        autopilot,
        removed,
        age,
        version,
        conditions);
  }

  /** A problem of a member that still takes part. Later versions may add conditions. */
  public enum Condition {
    /**
     * The member's results differ from those of its leader or of a majority. It neither leads nor
     * answers reads, and is not ready.
     */
    CONTRADICTED,
    /** The state machine of this voter fails to write its state, so that the log fills up. */
    STATE_UNWRITABLE,
    /** This leader has been unable to carry out an effect for a long time. */
    EFFECTS_WAIT
  }

  /** The role of a member in the Raft protocol. */
  public enum Role {
    /** The member is starting and does not take part yet. */
    RECOVERING,
    /** The member receives entries from the leader, or waits for a leader. */
    FOLLOWER,
    /** The member asks whether the others would vote for it, before it starts an election. */
    PRE_CANDIDATE,
    /** The member has started an election and asks for votes. */
    CANDIDATE,
    /** The member has won the election of its term, and appends and replicates commands. */
    LEADER,
    /** The member has failed or stopped and does not take part. The status gives the reason. */
    FAILED
  }
}
