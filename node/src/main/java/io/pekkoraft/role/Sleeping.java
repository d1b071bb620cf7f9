package io.pekkoraft.role;

import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.Feature;
import io.pekkoraft.message.NodeCommand;
import io.pekkoraft.message.NodeCommand.Envelope;
import io.pekkoraft.message.NodeCommand.Timeout;
import io.pekkoraft.message.PeerMessage.HeartbeatReply;
import io.pekkoraft.message.Sleep;
import io.pekkoraft.message.WakeUp;
import io.pekkoraft.role.context.NodeContext;
import io.pekkoraft.role.read.Reads;
import org.jspecify.annotations.Nullable;

/**
 * Tracks whether this member is asleep. In a sleeping group the leader sends no heartbeats, and the
 * followers expect none. {@link LeaderSleep} decides when a group goes to sleep.
 *
 * <p>Every message wakes a member, except a status query and a late heartbeat reply. The member
 * then wakes its peers, and continues as if a heartbeat had just been exchanged. A dead leader is
 * still detected, because the transport notifies the member when it loses contact with a peer's
 * process.
 *
 * <p>Sleep does not affect safety: Raft is safe without heartbeats, and neither sleeping nor waking
 * extends a lease.
 */
final class Sleeping {
  /** A leader sleeps for at most this many election timeouts, in case a wake-up message is lost. */
  static final int LEADER_TIMEOUTS = 60;

  /**
   * A follower sleeps for at most this many election timeouts. The limit is higher than the
   * leader's, so normally the leader wakes first and then wakes the follower.
   */
  static final int FOLLOWER_TIMEOUTS = 70;

  private final NodeContext node;
  private final Reads reads;
  private boolean asleep;
  private boolean hadWork;

  Sleeping(NodeContext node, Reads reads) {
    this.node = node;
    this.reads = reads;
  }

  boolean isAsleep() {
    return asleep;
  }

  void fallAsleep(Sleep order) {
    setAsleep(true);
    node.observer()
        .fellAsleep(
            node.state().configuration().others(node.self()).stream()
                .filter(other -> order.absent().contains(other) || !node.isWatched(other))
                .toList());
  }

  private void setAsleep(boolean now) {
    asleep = now;
    reads.sleeps(now);
    node.observer().sleeps(now);
  }

  /**
   * Called before each message of the member's actor is handled. Returns true if the message wakes
   * this member.
   */
  boolean isWokenBy(NodeCommand command) {
    if (isStatusQuery(command)) {
      return false;
    }
    hadWork |= !isPartOfHeartbeat(command);
    return asleep && !isLateReply(command);
  }

  private static boolean isStatusQuery(NodeCommand command) {
    return command instanceof NodeCommand.GetStatus
        || command instanceof NodeCommand.Explain
        || command instanceof NodeCommand.GetFitFollowers;
  }

  /**
   * Returns whether the message is a heartbeat reply that was in flight when the leader fell
   * asleep. Such replies are normal on slow links. They need not wake the leader, because their
   * senders will still receive the request to sleep.
   */
  private boolean isLateReply(NodeCommand command) {
    return command instanceof Envelope envelope
        && envelope.message() instanceof HeartbeatReply reply
        && reply.term() == node.state().term()
        && node.isWatched(envelope.header().from());
  }

  private static boolean isPartOfHeartbeat(NodeCommand command) {
    return command == Timeout.HEARTBEAT
        || (command instanceof Envelope envelope && envelope.message() instanceof HeartbeatReply);
  }

  /** Returns whether anything but heartbeats has happened since the last call. */
  boolean takeHadWork() {
    boolean before = hadWork;
    hadWork = false;
    return before;
  }

  /**
   * Wakes the peers, because this member is stopping or has failed.
   *
   * @param follows whether this member is a follower. A follower wakes its peers even if it is
   *     awake, because the leader may already have told the group to sleep
   */
  void end(boolean follows) {
    if (asleep) {
      wake(null);
    } else if (follows && node.sleepAfterNanos() > 0) {
      wakeOthers();
    }
  }

  /**
   * Wakes this member, and also its peers unless the cause is a message from the leader. The
   * wake-up messages are sent at once, because this member may be about to fail or stop.
   *
   * @param cause the message that wakes this member, or null if the member is stopping or has
   *     failed
   */
  void wake(@Nullable NodeCommand cause) {
    setAsleep(false);
    long term = node.state().term();
    if (cause instanceof Envelope envelope
        && envelope.header().from().equals(node.contact().leaderOf(term))) {
      return;
    }
    wakeOthers();
  }

  private void wakeOthers() {
    for (NodeId other : node.state().configuration().others(node.self())) {
      if (node.isUnderstoodBy(other, Feature.SLEEP)) {
        node.sendNow(other, new WakeUp(node.state().term()));
      }
    }
  }
}
