package io.pekkoraft.role.read;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.ClientRequest;
import io.pekkoraft.message.PeerMessage.ReadIndexReply;
import io.pekkoraft.message.PeerMessage.ReadIndexRequest;
import io.pekkoraft.message.ReadRequest;
import io.pekkoraft.message.RequestTrace;
import io.pekkoraft.message.RequestTracer;
import io.pekkoraft.role.context.NodeContext;
import io.pekkoraft.role.leadership.PublishedLeadership;
import io.pekkoraft.role.replication.FlushNotices;
import io.pekkoraft.role.replication.Replication;
import io.pekkoraft.state.NodeState;
import java.util.ArrayList;
import java.util.List;

/**
 * The leader's side of ReadIndex (thesis 6.4), which serves reads without a log entry. A read must
 * see all entries that were committed when it arrived. This member's commit index covers them only
 * if it was still the leader at that time. So a majority has to acknowledge a message that was sent
 * after the read arrived. A new leader first commits an entry of its own term, because until then
 * its commit index may be too low. The commit index may also be too low while {@link FlushNotices}
 * allow a follower to commit entries before the leader does.
 *
 * <p>This class only finds the index. The member that has the read answers it once its state
 * machine has applied that index ({@link Reads#await}).
 */
public final class LeaderReads {
  private static final byte[] NOTHING = {};

  /** A client or a peer that waits for a read index. */
  interface Requester {
    /** Delivers the index that the read must see. */
    void onReadIndex(long index);

    boolean isDone();
  }

  private record LocalClient(Reads confirmed, ReadRequest read) implements Requester {
    @Override
    public void onReadIndex(long index) {
      confirmed.await(index, read);
    }

    @Override
    public boolean isDone() {
      return read.isDone();
    }
  }

  /**
   * A peer that requests a read index for its clients.
   *
   * @param bootId the peer's boot id; the reply must not reach the peer after a restart, because
   *     the index may be too old for the peer's new reads
   */
  private record Member(NodeContext node, NodeId id, long bootId, long round, RequestTrace trace)
      implements Requester {
    @Override
    public void onReadIndex(long index) {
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
  private final FlushNotices notices;
  private final PublishedLeadership leadership;
  private final ReadRounds<Requester> rounds = new ReadRounds<>();
  private long askedNanos;
  private long readIndex;

  public LeaderReads(
      NodeContext node, Reads confirmed, Replication replication, PublishedLeadership leadership) {
    this.node = node;
    this.confirmed = confirmed;
    this.leadership = leadership;
    this.replication = replication;
    this.notices = replication.flushNotices();
  }

  public void take(List<ReadRequest> reads) {
    for (ReadRequest read : reads) {
      join(new LocalClient(confirmed, read), read.consistency() instanceof ReadConsistency.Lease);
    }
    proceed();
  }

  /**
   * A lease read needs no confirmation from the voters while the lease is valid. The exception is
   * when a follower may have committed more than this leader.
   */
  private void join(Requester requester, boolean byLease) {
    if (byLease && leadership.holds() && !notices.isAnyOpen()) {
      requester.onReadIndex(node.state().commitIndex());
    } else {
      rounds.join(requester);
    }
  }

  /**
   * Records the commit index together with a time. This leader can prove that the index covers all
   * writes that were completed by that time.
   */
  public void proveFreshness() {
    NodeState state = node.state();
    if (state.committed().term() == state.term()) {
      confirmed.provenFresh(state.commitIndex(), notices.completeUntilNanos());
    }
  }

  public void take(NodeId sender, ReadIndexRequest request) {
    RequestTrace trace = node.tracer().heard(RequestTracer.Part.CONFIRM, request.trace());
    join(
        new Member(node, sender, node.bootIdOf(sender), request.round(), trace), request.byLease());
    proceed();
  }

  /**
   * Advances the rounds, each of which confirms the leadership for one batch of reads. Called after
   * a new read, a reply from a voter, or a commit.
   */
  public void proceed() {
    begin();
    if (rounds.isUnderWay() && notices.completeUntilNanos() - askedNanos >= 0) {
      // Both readIndex and the commit index are high enough for these reads. The lower one is used,
      // because readIndex may not be committed, and a follower treats the index in the reply as
      // committed.
      long index = Math.min(readIndex, node.state().commitIndex());
      rounds.end().forEach(requester -> requester.onReadIndex(index));
      begin();
    }
  }

  private void begin() {
    NodeState state = node.state();
    if (state.committed().term() == state.term() && rounds.begin()) {
      readIndex = notices.highestPossibleCommit();
      askedNanos = replication.confirmLeadership();
    }
  }

  @SuppressWarnings("ReferenceEquality") // identity is meant
  public boolean has(ClientRequest read) {
    return rounds.hasAny(requester -> requester instanceof LocalClient own && own.read() == read);
  }

  public void forgetDone() {
    rounds.removeIf(Requester::isDone);
  }

  /**
   * Called when this member stops leading. Peers retry with the next leader on their own.
   *
   * @return the pending reads of local clients
   */
  public List<ReadRequest> leave() {
    List<ReadRequest> own = new ArrayList<>();
    for (Requester requester : rounds.takeAll()) {
      if (requester instanceof LocalClient client) {
        own.add(client.read());
      } else if (requester instanceof Member member) {
        member.trace().ended(new Outcome.NotLeader(null));
      }
    }
    return own;
  }
}
