package io.pekkoraft.role.leadership;

import io.pekkoraft.api.StoppedApplying;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.role.apply.Applying;
import io.pekkoraft.role.context.NodeContext;
import io.pekkoraft.role.replication.ResultVote;
import io.pekkoraft.role.snapshot.StallDetector;
import org.jspecify.annotations.Nullable;

/**
 * Replaces a leader whose disk or state machine has stalled, provided that another member is
 * healthier. If all members are slow, the leader stays.
 */
final class StalledLeader {
  /**
   * The pause between two attempts to transfer the leadership. It is longer than a transfer, which
   * takes at most one election timeout.
   */
  private static final int PAUSE_ELECTION_TIMEOUTS = 2;

  private final NodeContext node;
  private final Applying applying;
  private final StallDetector stalls;
  private final ResultVote results;
  private final Successors successors;
  private final LeadershipTransfer transfer;
  private @Nullable Long triedNanos;

  /**
   * The last log index at the time when this leader found that its state needs repair, or 0 if the
   * state needs none. The state needs repair if the store is damaged, or if the results of commands
   * differ from a majority's. A successor must have applied this index.
   */
  private long damageSeenAt;

  StalledLeader(
      NodeContext node,
      Applying applying,
      StallDetector stalls,
      ResultVote results,
      Successors successors,
      LeadershipTransfer transfer) {
    this.node = node;
    this.applying = applying;
    this.stalls = stalls;
    this.results = results;
    this.successors = successors;
    this.transfer = transfer;
  }

  /**
   * Starts a leadership transfer if that would help. Called at each heartbeat.
   *
   * @return true if this leader must step down, because its disk hangs and no member has taken over
   */
  boolean mustStepDown() {

    stalls.check();
    boolean disk = stalls.diskHangs();
    StoppedApplying stopped = applying.stopped();
    if (!disk && stopped == null && !stalls.stateMachineHangs()) {
      if (applying.isDamaged() || results.isLeaderContradicted()) {
        makeWayForRepair();
      } else {
        triedNanos = null;
        damageSeenAt = 0;
      }
      return false;
    }
    if (transfer.isUnderWay() || !mayTry()) {
      return false;
    }
    if (disk && !successors.writeInTime()) {
      return false;
    }
    if (disk && triedNanos != null) {
      return true;
    }
    long applied = disk ? 0 : stopped == null ? stalls.dueIndex() : stopped.index();
    NodeId target = successors.bestPrepared(applied);
    if (target != null) {
      triedNanos = node.monotonicNanos();
      transfer.handOverTo(target);
    }
    return disk && target == null;
  }

  /**
   * Transfers the leadership because this member's results differ from a majority's, or because its
   * store is damaged. The member's state has to be replaced with a voter's snapshot, and the member
   * can fetch that snapshot only as a follower.
   */
  private void makeWayForRepair() {
    if (damageSeenAt == 0) {
      damageSeenAt = node.state().log().lastIndex();
    }
    NodeId target = successors.bestUndamaged(damageSeenAt);
    if (target != null && !transfer.isUnderWay() && mayTry()) {
      triedNanos = node.monotonicNanos();
      transfer.handOverTo(target);
    }
  }

  private boolean mayTry() {
    long pauseNanos = PAUSE_ELECTION_TIMEOUTS * node.settings().electionTimeoutNanos();
    return triedNanos == null || node.monotonicNanos() - triedNanos >= pauseNanos;
  }
}
