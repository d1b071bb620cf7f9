package io.pekkoraft.role.leadership;

import io.pekkoraft.api.StoppedApplying;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.role.apply.Applying;
import io.pekkoraft.role.context.NodeContext;
import io.pekkoraft.role.snapshot.StallDetector;
import org.jspecify.annotations.Nullable;

/**
 * Lets a leader whose own disk or state machine does not go on make way, if another member is
 * better off: among members that are all slow the leadership stays where it is.
 */
final class StalledLeader {
  /** A transfer takes one at most. */
  private static final int PAUSE_ELECTION_TIMEOUTS = 2;

  private final NodeContext node;
  private final Applying applying;
  private final StallDetector stalls;
  private final Successors successors;
  private final LeadershipTransfer transfer;
  private @Nullable Long triedNanos;

  /** A member that has applied this entry has not stopped before the damage was seen; or 0. */
  private long damageSeenAt;

  StalledLeader(
      NodeContext node,
      Applying applying,
      StallDetector stalls,
      Successors successors,
      LeadershipTransfer transfer) {
    this.node = node;
    this.applying = applying;
    this.stalls = stalls;
    this.successors = successors;
    this.transfer = transfer;
  }

  /**
   * Called with each heartbeat. Hands over if that helps.
   *
   * @return true if this leader has to step down, for nobody took over from it
   */
  boolean mustStepDown() {

    stalls.look();
    boolean disk = stalls.diskHangs();
    StoppedApplying stopped = applying.stopped();
    if (!disk && stopped == null && !stalls.stateMachineHangs()) {
      if (applying.isDamaged()) {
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

  /** Only a follower gets the state of a voter. */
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
