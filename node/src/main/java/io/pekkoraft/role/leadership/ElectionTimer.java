package io.pekkoraft.role.leadership;

import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.NodeCommand.Timeout;
import io.pekkoraft.role.context.NodeContext;
import io.pekkoraft.role.context.RoleSettings;
import java.util.function.LongSupplier;

/**
 * A follower's election timer (Raft 5.2). Messages from the leader do not restart the timer, but
 * only record their arrival time. When the timer fires, the follower waits for the rest of the
 * timeout ({@link #leftNanos}), if there is any. After that it may wait longer still ({@link
 * #extraNanos}).
 */
public final class ElectionTimer {
  private final NodeContext node;
  private final LeaderStickiness stickiness;
  private final ElectionRounds rounds;
  private final LongSupplier randomTimeout;

  /** The part of the first timeout that counts as already elapsed when {@link #start} is called. */
  private long waitedNanos;

  private boolean standsAtOnce;
  private long timeoutNanos;
  private long waitingSinceNanos;

  /**
   * Whether this follower has heard a leader, and the connection to that leader has not closed
   * since.
   */
  private boolean hasLeader;

  /**
   * The latest term whose leader has resigned. Late appends of that term do not undo the
   * resignation.
   */
  private long resignedTerm;

  public ElectionTimer(
      NodeContext node,
      LeaderStickiness stickiness,
      ElectionRounds rounds,
      LongSupplier randomTimeout) {
    this.node = node;
    this.stickiness = stickiness;
    this.rounds = rounds;
    this.randomTimeout = randomTimeout;
  }

  /**
   * Shortens the first timeout, so that a group elects its leader sooner after a full restart. A
   * member refuses votes for a while after its start (leader stickiness). The timeout is shortened
   * only if that time has already passed while the member was reading its log. The member still
   * waits for the random part of the timeout, plus a few heartbeat intervals in case a leader
   * exists.
   *
   * <p>A process for development stands at once, unless leases of its last run have to end. A sole
   * member in production waits, because it may run on a copy from before its group has grown.
   */
  public void countRecovery() {
    RoleSettings settings = node.settings();
    if (settings.isAlone()
        && !settings.policy().needsLease()
        && node.state().configuration().others(node.self()).isEmpty()) {
      node.contact().refuseVotesAfterStart(0);
      standsAtOnce = true;
      return;
    }
    long heartbeats = 3 * settings.heartbeatInterval().toNanos();
    boolean sticks = !node.contact().permitsVoteFor(node.self(), node.monotonicNanos());
    waitedNanos = sticks ? 0 : Math.max(0, settings.electionTimeoutNanos() - heartbeats);
  }

  public void start() {
    reset();
    waitingSinceNanos -= waitedNanos;
    node.arm(Timeout.ELECTION, standsAtOnce ? 0 : timeoutNanos - waitedNanos);
  }

  /** Starts a new timeout when an idle group wakes up and resumes its heartbeats. */
  public void resume() {
    reset();
    node.arm(Timeout.ELECTION, timeoutNanos);
  }

  /** Restarts the timeout with a new random length. */
  public void reset() {
    waitingSinceNanos = node.monotonicNanos();
    timeoutNanos = randomTimeout.getAsLong();
  }

  /**
   * Shortens the timeout after the connection to the leader has closed. Leader stickiness still
   * applies, but the random part of the timeout is replaced by a fixed delay. So the members stand
   * for election one after another, in the order in which the configuration lists them. A small
   * margin allows for peers that heard from the leader slightly later.
   */
  public void leaderMayBeDead(NodeId leader) {
    long base = node.settings().electionTimeoutNanos();
    int turn = node.state().configuration().others(leader).indexOf(node.self());
    hasLeader =
        false; // A process that answers at the leader's address may no longer be the leader.
    waitingSinceNanos = node.contact().atNanos();
    timeoutNanos = base + Math.min(base, base / 20 + turn * base / 10);
    node.arm(Timeout.ELECTION, timeoutNanos - (node.monotonicNanos() - waitingSinceNanos));
  }

  public void leaderHeard() {
    hasLeader = true;
  }

  public void leaderResigned(long term) {
    resignedTerm = Math.max(resignedTerm, term);
  }

  /** Returns the full length of the current timeout. */
  public long timeoutNanos() {
    return timeoutNanos;
  }

  /** Returns the remaining time, which is 0 or less if the timeout has expired. */
  public long leftNanos() {
    if (standsAtOnce) {
      return 0;
    }
    long now = node.monotonicNanos();
    return Math.max(
        timeoutNanos - (now - waitingSinceNanos),
        patienceNanos() - (now - node.contact().atNanos()));
  }

  /**
   * Returns how much longer to wait after the normal timeout; 0 or less means not to wait. The
   * follower waits longer if elections are slow, or if the silent leader's process still responds.
   * Either condition can end at any moment, so the result is at most one timeout, after which the
   * follower checks again.
   */
  public long extraNanos() {
    if (standsAtOnce) {
      return 0;
    }
    if (isLeaderExcused()) {
      return timeoutNanos;
    }
    long sinceNanos = node.monotonicNanos() - waitingSinceNanos;
    return Math.min(timeoutNanos, rounds.lengthened(timeoutNanos) - sinceNanos);
  }

  private boolean isLeaderExcused() {
    NodeId leader = node.contact().leaderOf(node.state().term());
    return hasLeader
        && resignedTerm < node.state().term()
        && leader != null
        && ProcessWatch.excuses(node, leader, node.monotonicNanos() - node.contact().atNanos());
  }

  /** Returns whether the last leader's silence is still within the timeout. */
  public boolean isLeaderRecent() {
    return node.monotonicNanos() - node.contact().atNanos() < patienceNanos() || isLeaderExcused();
  }

  /**
   * Returns how long the leader may be silent. The time is extended if the leader's election
   * timeout is longer than this member's. Without that extension, this member's timeout could
   * expire between two of the leader's heartbeats.
   */
  private long patienceNanos() {
    return timeoutNanos + stickiness.nanos() - node.settings().electionTimeoutNanos();
  }
}
