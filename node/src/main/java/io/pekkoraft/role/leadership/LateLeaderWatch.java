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
 * Lets a follower ask its leader to resign if the leader's link is slow and its own is not. Such a
 * leader still hears its followers, but it holds no lease and cannot hand over.
 *
 * <p>The proof in a heartbeat is two round trips old when it arrives. While that is more than two
 * election timeouts, the follower measures its round trips to the other voters, with a request for
 * a read that each refuses at once. If a majority without the leader is quick, it would win an
 * election. So a network that is slow everywhere keeps its leader.
 *
 * <p>Only progress depends on this, because a leader may step down at any time.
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

  /** To be called in any role but the leader's, because late heartbeats also cause pre-votes. */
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
