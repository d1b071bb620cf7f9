package io.pekkoraft.role.read;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.ClientRequest;
import io.pekkoraft.message.PeerMessage.ReadIndexReply;
import io.pekkoraft.message.PeerMessage.ReadIndexRequest;
import io.pekkoraft.message.ReadRequest;
import io.pekkoraft.role.context.NodeContext;
import java.util.List;

/**
 * A follower's side of ReadIndex (thesis 6.4). The leader supplies the index that the reads must
 * see, and the local state machine answers them. One request to the leader serves a whole batch of
 * reads.
 */
public final class FollowerReads {
  private final NodeContext node;
  private final Reads confirmed;
  private final ReadRounds<ReadRequest> rounds = new ReadRounds<>();
  private long round;
  private long askedNanos;

  public FollowerReads(NodeContext node, Reads confirmed) {
    this.node = node;
    this.confirmed = confirmed;
  }

  public void take(List<ReadRequest> reads, NodeId leader) {
    reads.forEach(rounds::join);
    begin(leader);
  }

  private void begin(NodeId leader) {
    if (rounds.begin()) {
      round = node.nextRound();
      ask(leader);
    }
  }

  private void ask(NodeId leader) {
    askedNanos = node.monotonicNanos();
    boolean byLease = rounds.allAsking(read -> read.consistency() instanceof ReadConsistency.Lease);
    node.send(
        leader,
        new ReadIndexRequest(
            node.state().term(),
            round,
            byLease,
            rounds.firstTrace(read -> read.trace().context())));
  }

  /**
   * Called at each heartbeat, and resends the request if its reply is overdue. The resent request
   * has the same round number, because a reply to either the original or the resent request is
   * recent enough for the waiting reads.
   */
  public void heard(NodeId leader) {
    long patienceNanos = 2 * node.settings().heartbeatInterval().toNanos();
    if (rounds.isUnderWay() && node.monotonicNanos() - askedNanos >= patienceNanos) {
      rounds.removeIf(ReadRequest::isDone);
      if (rounds.isUnderWay()) {
        ask(leader);
      }
    }
    begin(leader);
  }

  /** Retries all pending reads with the new leader. */
  public void leaderChanged(NodeId leader) {
    take(takeAll(), leader);
  }

  public void answered(NodeId from, ReadIndexReply reply) {
    if (!rounds.isUnderWay() || reply.round() != round) {
      return; // a stale reply from an earlier round
    }
    List<ReadRequest> reads = rounds.end();
    if (reply.index() == 0) {
      String reason = from + " is no longer the leader, or cannot reach a majority";
      reads.forEach(read -> read.complete(new Outcome.NoLeader(reason)));
    } else {
      reads.forEach(read -> confirmed.await(reply.index(), read));
    }
    begin(from);
  }

  public boolean isEmpty() {
    return !rounds.hasAny(read -> true);
  }

  @SuppressWarnings("ReferenceEquality") // identity is meant
  public boolean has(ClientRequest read) {
    return rounds.hasAny(held -> held == read);
  }

  /** Removes and returns all pending reads. */
  public List<ReadRequest> takeAll() {
    return rounds.takeAll();
  }
}
