package io.pekkoraft.role.read;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.ClientRequest;
import io.pekkoraft.message.PeerMessage.ReadIndexReply;
import io.pekkoraft.message.PeerMessage.ReadIndexRequest;
import io.pekkoraft.message.RaftRequest;
import io.pekkoraft.message.ReadRequest;
import io.pekkoraft.role.context.NodeContext;
import java.util.List;

/**
 * Reads of a member that does not lead: the leader says which entry they have to see, and the own
 * state machine answers them. One question is for all that wait.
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
   * The leader was heard: if it owes an answer for long, that or the question may have been lost.
   * The number stays: any answer to it is newer than the reads that it is for.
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

  /** What the leader before was asked it will not answer any more. */
  public void leaderChanged(NodeId leader) {
    take(takeAll(), leader);
  }

  public void answered(NodeId from, ReadIndexReply reply) {
    if (!rounds.isUnderWay() || reply.round() != round) {
      return; // late: there are other reads now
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

  public boolean has(ClientRequest read) {
    return rounds.hasAny(held -> RaftRequest.original(held) == read);
  }

  /** All that wait; they do no longer. */
  public List<ReadRequest> takeAll() {
    return rounds.takeAll();
  }
}
