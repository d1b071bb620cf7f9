package io.pekkoraft.role;

import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.Feature;
import io.pekkoraft.message.Sleep;
import io.pekkoraft.role.context.NodeContext;
import io.pekkoraft.role.replication.Progress;
import java.util.ArrayList;
import java.util.List;

/**
 * Decides when a {@link Leader} puts its group to sleep, and for how long. The group sleeps only
 * when no member needs heartbeats. The transport must also be watching each reachable member's
 * process, so that it would report a crash. See {@link Sleeping}.
 */
final class LeaderSleep {
  private final NodeContext node;
  private final Subsystems subsystems;
  private final LeaderParts parts;
  private final LeaderDuties duties;

  /** The followers that were told to sleep. */
  private final List<Progress> sleepers = new ArrayList<>();

  private long idleSinceNanos;

  /**
   * A reply shows that a follower is ready to sleep only if it acknowledges a heartbeat that was
   * sent at or after this time.
   */
  private long askedSinceNanos;

  private boolean hasSentLastHeartbeat;

  LeaderSleep(Subsystems subsystems, LeaderParts parts, LeaderDuties duties) {
    this.node = subsystems.node;
    this.subsystems = subsystems;
    this.parts = parts;
    this.duties = duties;
    this.idleSinceNanos = node.monotonicNanos();
    this.askedSinceNanos = idleSinceNanos;
  }

  /**
   * Called when a heartbeat is due. If the group is idle, this method puts it to sleep, and no
   * heartbeat is sent.
   *
   * @return for how long the leader sleeps; 0 if it stays awake
   */
  long tryToSleep() {
    if (!node.maySleep() || node.keepsLease()) {
      return 0;
    }
    long now = node.monotonicNanos();
    if (subsystems.sleeping.takeHadWork()) {
      idleSinceNanos = now;
      hasSentLastHeartbeat = false;
    }
    if (now - idleSinceNanos < node.sleepAfterNanos()
        || !hasNothingToDo()
        || !areFollowersReady()) {
      return 0;
    }
    if (!hasSentLastHeartbeat) {
      // Send one more heartbeat, from which the followers learn that their state is up to date.
      hasSentLastHeartbeat = true;
      askedSinceNanos = now;
      return 0;
    }
    List<NodeId> absent = new ArrayList<>();
    for (Progress follower : parts.replication.followers()) {
      if (isAbsent(follower)) {
        absent.add(follower.follower);
      } else {
        sleepers.add(follower);
      }
    }
    Sleep sleep = new Sleep(node.state().term(), parts.clock.stamp(), absent);
    sleepers.forEach(follower -> node.send(follower.follower, sleep));
    subsystems.sleeping.fallAsleep(sleep);
    parts.liveness.fallAsleep();
    return Math.min(randomSleepNanos(), parts.logTime.nanosUntilDue());
  }

  /**
   * Returns how long to sleep. The time is random, so that groups which fell asleep together do not
   * wake together.
   */
  private long randomSleepNanos() {
    long longest = Sleeping.LEADER_TIMEOUTS * node.settings().electionTimeoutNanos();
    return longest - node.random().nextLong(longest / 6);
  }

  /** Resumes failure detection, without counting the time asleep as silence. */
  void wake() {
    askedSinceNanos = node.monotonicNanos();
    hasSentLastHeartbeat = false;
    parts.quorum.resume();
    parts.liveness.wake();
    sleepers.forEach(follower -> follower.wakes(askedSinceNanos));
    sleepers.clear();
  }

  private boolean hasNothingToDo() {
    return subsystems.applying.appliedIndex() == node.state().log().lastIndex()
        && node.durableIndex() == node.state().log().lastIndex()
        && subsystems.stalls.trouble().isEmpty()
        && !parts.transfer.isUnderWay()
        && !parts.membership.isUnderWay()
        && !parts.first.mustWait()
        && !duties.hasEffects()
        && !subsystems.awaitsStateCheck()
        && parts.logTime.nanosUntilDue() > node.settings().electionTimeoutNanos();
  }

  /**
   * Returns whether every reachable follower is ready to sleep. A majority must also have
   * acknowledged a recent message. A message is recent if this leader has neither woken nor had
   * work to do since sending it.
   */
  private boolean areFollowersReady() {
    return isRecent(parts.replication.ledUntilNanos())
        && parts.replication.followers().stream()
            .allMatch(follower -> isAbsent(follower) || isReadyToSleep(follower));
  }

  private boolean isRecent(long sentNanos) {
    return sentNanos - askedSinceNanos >= 0 && sentNanos - idleSinceNanos >= 0;
  }

  /**
   * Returns whether the follower's process is unreachable. The transport wakes this leader when the
   * process returns.
   */
  private boolean isAbsent(Progress follower) {
    return !node.isWatched(follower.follower)
        && !parts.quorum.hears(follower.follower)
        && !subsystems.peers.doubts(follower.follower);
  }

  private boolean isReadyToSleep(Progress follower) {
    long lastIndex = node.state().log().lastIndex();
    return node.isWatched(follower.follower)
        && node.isUnderstoodBy(follower.follower, Feature.SLEEP)
        && isRecent(follower.ackedSentNanos())
        && parts.replication.durableMatch(follower.follower) == lastIndex
        && follower.appliedIndex() == lastIndex
        && follower.delivery() == null
        && !follower.results().isChanging();
  }
}
