package io.pekkoraft.role;

import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.Feature;
import io.pekkoraft.message.NodeCommand.Timeout;
import io.pekkoraft.message.Sleep;
import io.pekkoraft.message.WakeUp;
import io.pekkoraft.role.context.NodeContext;
import io.pekkoraft.role.leadership.ElectionTimer;
import io.pekkoraft.role.read.FollowerReads;

/**
 * Decides whether a {@link Follower} sleeps when its leader tells it to, and when it wakes the
 * leader. See {@link Sleeping}, and {@link LeaderSleep} for the leader's side.
 */
final class FollowerSleep {
  private final NodeContext node;
  private final Subsystems subsystems;
  private final FollowerReads reads;
  private final ElectionTimer timer;

  FollowerSleep(Subsystems subsystems, FollowerReads reads, ElectionTimer timer) {
    this.node = subsystems.node;
    this.subsystems = subsystems;
    this.reads = reads;
    this.timer = timer;
  }

  /** Returns whether a later message from the leader has arrived before this order. */
  boolean isOvertaken(Sleep order) {
    return order.sentNanos() - node.contact().sentNanos() < 0;
  }

  /**
   * Handles the {@code Sleep} message, with which the leader of an idle group announces that its
   * heartbeats stop. The follower stops expecting heartbeats. A follower that still needs
   * heartbeats, or would not notice a crash of the leader, wakes the group instead.
   */
  void onSleep(NodeId leader, Sleep order) {
    if (needsHeartbeats() || !node.isWatched(leader)) {
      node.send(leader, new WakeUp(node.state().term()));
      return;
    }
    subsystems.sleeping.fallAsleep(order);
    node.arm(Timeout.ELECTION, Sleeping.FOLLOWER_TIMEOUTS * subsystems.stickiness.nanos());
  }

  /**
   * Returns whether this member has pending work. Such work needs heartbeats, because a lost
   * request is retried only when a heartbeat arrives.
   */
  private boolean needsHeartbeats() {
    return !subsystems.requests.forwards().isEmpty()
        || !reads.isEmpty()
        || subsystems.held.isOpen()
        || subsystems.fetch.isUnderWay()
        || subsystems.awaitsStateCheck();
  }

  /** When the group wakes up, the leader gets a whole election timeout to show that it is alive. */
  void wake() {
    node.contact().resume(node.monotonicNanos(), subsystems.stickiness.nanos());
    timer.resume();
  }

  /**
   * Wakes a leader that may be asleep. The leader of an idle group stops its heartbeats, and the
   * {@code Sleep} message that announces this may have been lost. A pre-vote request also wakes the
   * leader, so this method is needed only while this member sends no such request.
   */
  void wakeSilentLeader() {
    NodeId last = node.contact().leaderOf(node.state().term());
    if (node.sleepAfterNanos() > 0
        && last != null
        && node.isWatched(last)
        && node.isUnderstoodBy(last, Feature.SLEEP)
        && !subsystems.ownMembership.isRemoved()) {
      node.send(last, new WakeUp(node.state().term()));
    }
  }
}
