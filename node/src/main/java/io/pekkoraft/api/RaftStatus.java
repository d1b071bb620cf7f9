package io.pekkoraft.api;

import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.GroupIdentity;
import io.pekkoraft.log.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import org.apache.pekko.annotation.ApiMayChange;
import org.jspecify.annotations.Nullable;

/**
 * How a member sees itself and its group, at one instant. Ask it by its methods: it will say more.
 *
 * @param node the member that answers
 * @param role its role, as the paper names it
 * @param term its current term
 * @param leader the leader it knows of in that term, or null
 * @param commitIndex highest entry known to be committed
 * @param appliedIndex highest entry applied by its state machine
 * @param durableIndex end of its log on disk
 * @param lastIndex end of its log
 * @param firstIndex first entry that is still in its log
 * @param snapshotIndex last entry of its newest snapshot; 0 if there is none
 * @param configuration the members
 * @param reason why there is no leader, why this node takes no part or applies nothing more; empty
 *     if all is well
 * @param stopped where and why this node applies nothing more, though it takes part; null if all is
 *     well
 * @param progress on the leader, how far each member is; elsewhere empty
 * @param autopilot what this member did last with the members by itself, while it led, or why it
 *     does not do what it should; empty if there is nothing
 * @param removed true if it was told that it is no member of the group any more; {@code reason}
 *     says what to do
 * @param age how old the state is at most that its state machine has: all that was answered until
 *     then is applied. Null if that is not known, as before it has caught up after a start
 * @param version of the state machine, that is in force as far as this member has applied
 */
@ApiMayChange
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
    int version) {

  /** The status of a member that applies what is committed, and does not lead. */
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
        1);
  }

  /**
   * Returns how many entries of this leader's log a member lacks. It is empty if this member does
   * not lead, or if the other one has not told this leader yet how far its log goes.
   */
  public OptionalLong lag(NodeId member) {
    return progress.stream()
        .filter(known -> known.member().equals(member))
        .filter(known -> known.lacks() < lastIndex || known.snapshotBytes() > 0)
        .mapToLong(MemberProgress::lacks)
        .findFirst();
  }

  /** The same, with another reason. */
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
        version);
  }

  /** The roles of a member; {@code FAILED} takes no part until its process restarts. */
  public enum Role {
    RECOVERING,
    FOLLOWER,
    PRE_CANDIDATE,
    CANDIDATE,
    LEADER,
    FAILED
  }
}
