package io.pekkoraft.role.read;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.ClientRequest;
import io.pekkoraft.message.PeerMessage.ReadIndexReply;
import io.pekkoraft.message.PeerMessage.ReadIndexRequest;
import io.pekkoraft.message.RaftRequest;
import io.pekkoraft.message.ReadRequest;
import io.pekkoraft.message.RequestTrace;
import io.pekkoraft.message.RequestTracer;
import io.pekkoraft.role.context.NodeContext;
import io.pekkoraft.role.leadership.PublishedLeadership;
import io.pekkoraft.role.replication.Replication;
import io.pekkoraft.state.NodeState;
import java.util.ArrayList;
import java.util.List;

/**
 * A leader's side of reads that add no entry to the log (ReadIndex, thesis 6.4). A read has to see
 * the commit index of the time when it arrives, provided that this member still led then. So a
 * majority has to answer a message that was sent after the read arrived. A new leader waits until
 * an entry of its own term is committed, because it does not know the commit index before.
 */
public final class LeaderReads {
  private static final byte[] NOTHING = {};

  /** Who waits to be told an index. */
  interface Asker {
    /** The state that is read has to hold this entry. */
    void told(long index);

    boolean isDone();
  }

  /** A client of this node. */
  private record Own(Reads confirmed, ReadRequest read) implements Asker {
    @Override
    public void told(long index) {
      confirmed.await(index, read);
    }

    @Override
    public boolean isDone() {
      return read.isDone();
    }
  }

  /**
   * Another member, for its clients.
   *
   * @param bootId of the member that asked; after a restart it has other reads
   */
  private record Member(NodeContext node, NodeId id, long bootId, long round, RequestTrace trace)
      implements Asker {
    @Override
    public void told(long index) {
      trace.ended(new Outcome.Committed(index, NOTHING));
      if (!isDone()) {
        node.send(id, new ReadIndexReply(node.state().term(), round, index));
      }
    }

    @Override
    public boolean isDone() {
      return node.bootIdOf(id) != bootId;
    }
  }

  private final NodeContext node;
  private final Reads confirmed;
  private final Replication replication;
  private final PublishedLeadership leadership;
  private final ReadRounds<Asker> rounds = new ReadRounds<>();
  private long askedNanos;
  private long readIndex;

  public LeaderReads(
      NodeContext node, Reads confirmed, Replication replication, PublishedLeadership leadership) {
    this.node = node;
    this.confirmed = confirmed;
    this.leadership = leadership;
    this.replication = replication;
  }

  public void take(List<ReadRequest> reads) {
    for (ReadRequest read : reads) {
      join(new Own(confirmed, read), read.consistency() instanceof ReadConsistency.Lease);
    }
    proceed();
  }

  /** While nobody else can lead, nobody has to be asked. */
  private void join(Asker asker, boolean byLease) {
    if (byLease && leadership.holds()) {
      asker.told(node.state().commitIndex());
    } else {
      rounds.join(asker);
    }
  }

  /** What is committed now is all that had been answered when a majority last confirmed it. */
  public void proveFreshness() {
    NodeState state = node.state();
    if (state.committed().term() == state.term()) {
      confirmed.provenFresh(state.commitIndex(), replication.ledUntilNanos());
    }
  }

  /** Another member asks, for its clients. */
  public void take(NodeId sender, ReadIndexRequest request) {
    RequestTrace trace = node.tracer().heard(RequestTracer.Part.CONFIRM, request.trace());
    join(
        new Member(node, sender, node.bootIdOf(sender), request.round(), trace), request.byLease());
    proceed();
  }

  /** Called when somebody asks, when voters have answered, and when more is committed. */
  public void proceed() {
    begin();
    if (rounds.isUnderWay() && replication.ledUntilNanos() - askedNanos >= 0) {
      rounds.end().forEach(asker -> asker.told(readIndex));
      begin();
    }
  }

  private void begin() {
    NodeState state = node.state();
    if (state.committed().term() == state.term() && rounds.begin()) {
      readIndex = state.commitIndex();
      askedNanos = replication.askWhetherLeading();
    }
  }

  public boolean has(ClientRequest read) {
    return rounds.hasAny(
        asker -> asker instanceof Own own && RaftRequest.original(own.read()) == read);
  }

  public void forgetDone() {
    rounds.removeIf(Asker::isDone);
  }

  /**
   * This member leads no longer. Other members ask the next leader by themselves.
   *
   * @return the reads of this node's clients that still wait
   */
  public List<ReadRequest> leave() {
    List<ReadRequest> own = new ArrayList<>();
    for (Asker asker : rounds.takeAll()) {
      if (asker instanceof Own client) {
        own.add(client.read());
      } else if (asker instanceof Member member) {
        member.trace().ended(new Outcome.NotLeader(null));
      }
    }
    return own;
  }
}
