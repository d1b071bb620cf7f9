package io.pekkoraft.role.leadership;

import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.PeerMessage.Heartbeat;
import io.pekkoraft.message.PeerMessage.ReadIndexReply;
import io.pekkoraft.message.PeerMessage.ReadIndexRequest;
import io.pekkoraft.message.Resignation;
import io.pekkoraft.role.context.NodeContext;
import java.util.HashSet;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * Lets a follower with fast links ask a leader with slow links to resign. Such a leader still gets
 * replies, but they arrive so late that it can neither hold a lease nor transfer the leadership.
 *
 * <p>Each heartbeat carries an earlier reading of the follower's clock back to the follower ({@code
 * provenNanos}). The reading is normally two round trips old when the heartbeat arrives. If that
 * age stays above two election timeouts, the follower measures its own round trips to the other
 * voters. It uses a read index request as a ping, because non-leaders refuse that request at once.
 * The follower asks the leader to resign only if the follower and the voters that reply quickly
 * form a majority without the leader. So a network that is slow everywhere keeps its leader.
 *
 * <p>This affects only liveness, because a leader may step down at any time.
 */
public final class LateLeaderWatch {
  private final NodeContext node;
  private final BooleanSupplier canStand;
  private final Set<NodeId> quick = new HashSet<>();
  private long term;

  /** When the last heartbeat came in time, or the last measurement began. */
  private long sinceNanos;

  /** The number of the measurement that is under way, or 0. */
  private long round;

  public LateLeaderWatch(NodeContext node, BooleanSupplier canStand) {
    this.node = node;
    this.canStand = canStand;
  }

  public void heard(NodeId leader, Heartbeat heartbeat) {
    if (!node.settings().policy().needsLease()) {
      return;
    }
    long now = node.monotonicNanos();
    long boundNanos = 2 * node.settings().electionTimeoutNanos();
    if (heartbeat.term() != term
        || heartbeat.provenNanos() == Heartbeat.NOTHING_PROVEN
        || now - heartbeat.provenNanos() < boundNanos) {
      term = heartbeat.term();
      sinceNanos = now;
      round = 0;
    } else if (now - sinceNanos >= boundNanos && canStand.getAsBoolean()) {
      sinceNanos = now;
      round = node.nextRound();
      quick.clear();
      quick.add(node.self());
      for (NodeId other : node.state().configuration().others(node.self())) {
        if (!other.equals(leader) && node.state().configuration().isVoter(other)) {
          node.send(other, new ReadIndexRequest(term, round, false));
        }
      }
    }
  }

  /**
   * Records a voter's reply to the measurement. All roles except the leader must call this, because
   * late heartbeats may have made this member a pre-candidate.
   */
  public void answered(NodeId from, ReadIndexReply reply) {
    NodeId leader = node.contact().leaderOf(term);
    boolean isQuick =
        node.monotonicNanos() - sinceNanos < node.settings().electionTimeoutNanos() / 2;
    if (round == 0
        || reply.round() != round
        || reply.term() != term
        || leader == null
        || !isQuick) {
      return;
    }
    quick.add(from);
    if (node.state().configuration().isMajority(quick::contains)) {
      round = 0;
      node.send(leader, new Resignation(term));
    }
  }
}
