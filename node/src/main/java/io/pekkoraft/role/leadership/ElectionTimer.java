package io.pekkoraft.role.leadership;

import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.NodeCommand.Timeout;
import io.pekkoraft.role.context.NodeContext;
import io.pekkoraft.role.context.RoleSettings;
import java.util.function.LongSupplier;

/**
 * How long a follower waits for its leader (Raft 5.2). A message of the leader only notes the time;
 * when the timer fires, the follower asks for {@link #leftNanos} and waits for the rest, and then
 * for {@link #extraNanos}.
 */
public final class ElectionTimer {
  private final NodeContext node;
  private final LeaderStickiness stickiness;
  private final ElectionRounds rounds;
  private final LongSupplier randomTimeout;

  /** Time before {@link #start} that counts as waited. */
  private long waitedNanos;

  private long timeoutNanos;
  private long waitingSinceNanos;

  /** Whether this follower has heard a leader, and its connection has not closed since. */
  private boolean hasLeader;

  /** A resignation is final, although appends of that term can still be on their way. */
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
   * A member that has read its journal for longer than leader stickiness lasts has waited enough,
   * so a group that starts as a whole gets its leader sooner. It still waits for a few heartbeats,
   * in case there is a leader, and for the random part.
   */
  public void countRecovery() {
    RoleSettings settings = node.settings();
    long heartbeats = 3 * settings.heartbeatInterval().toNanos();
    boolean sticks = !node.contact().permitsVoteFor(node.self(), node.monotonicNanos());
    waitedNanos = sticks ? 0 : Math.max(0, settings.electionTimeoutNanos() - heartbeats);
  }

  public void start() {
    reset();
    waitingSinceNanos -= waitedNanos;
    node.arm(Timeout.ELECTION, timeoutNanos - waitedNanos);
  }

  /** The member has slept, and begins a new wait. */
  public void resume() {
    reset();
    node.arm(Timeout.ELECTION, timeoutNanos);
  }

  /** The wait begins again, with a new random length. */
  public void reset() {
    waitingSinceNanos = node.monotonicNanos();
    timeoutNanos = randomTimeout.getAsLong();
  }

  /**
   * The connection to the leader has closed. The random part of the timeout is left out, but never
   * leader stickiness. The members stand one after the other, in the order of the configuration,
   * and a little late because the others may have heard the leader a little later.
   */
  public void leaderMayBeDead(NodeId leader) {
    long base = node.settings().electionTimeoutNanos();
    int turn = node.state().configuration().others(leader).indexOf(node.self());
    hasLeader = false; // Another process may soon answer at its address.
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

  /** The whole length of the present wait. */
  public long timeoutNanos() {
    return timeoutNanos;
  }

  /** What is left of the wait; 0 or less if it is over. */
  public long leftNanos() {
    long now = node.monotonicNanos();
    return Math.max(
        timeoutNanos - (now - waitingSinceNanos),
        patienceNanos() - (now - node.contact().atNanos()));
  }

  /**
   * How much longer to wait after the usual time; 0 or less for not at all. A slow election needs
   * more time, and so does a leader whose process still answers. Both reasons can end at any
   * moment, so this is at most one more timeout.
   */
  public long extraNanos() {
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

  /** Whether the last leader was heard within the time that this member waits for it. */
  public boolean isLeaderRecent() {
    return node.monotonicNanos() - node.contact().atNanos() < patienceNanos() || isLeaderExcused();
  }

  /**
   * How long the leader may be silent. A timeout that is shorter than the leader's own could end
   * between two heartbeats of an idle group.
   */
  private long patienceNanos() {
    return timeoutNanos + stickiness.nanos() - node.settings().electionTimeoutNanos();
  }
}
