package io.pekkoraft.message;

import io.pekkoraft.annotation.StableApi;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.log.EntrySlice;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.log.LogPosition;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.log.SnapshotDescriptor;
import java.util.List;
import org.apache.pekko.annotation.DoNotInherit;
import org.apache.pekko.annotation.InternalApi;

/**
 * A message from one member to another. The messages of the Raft paper come first, then those of
 * the thesis, and then the extensions of this library.
 *
 * <p>Some released names use older words: a <i>life</i> is a boot id, a <i>namesake</i> is a
 * duplicate process, and <i>hold-off</i> is leader stickiness, the time for which a follower
 * refuses other candidates after it has heard from a leader.
 *
 * <p>A {@code sentNanos} in a request is a reading of the sender's monotonic clock. The receiver
 * echoes it in its reply, and only the sender interprets it.
 */
@StableApi
@DoNotInherit
public sealed interface PeerMessage extends Carried
    permits PeerMessage.VoteRequest,
        PeerMessage.VoteReply,
        PeerMessage.AppendEntries,
        PeerMessage.AppendReply,
        PeerMessage.Heartbeat,
        PeerMessage.HeartbeatReply,
        PeerMessage.InstallSnapshot,
        PeerMessage.InstallSnapshotReply,
        PeerMessage.PreVoteRequest,
        PeerMessage.PreVoteReply,
        PeerMessage.TimeoutNow,
        PeerMessage.ReadIndexRequest,
        PeerMessage.ReadIndexReply,
        PeerMessage.ForwardProposal,
        PeerMessage.ForwardReply,
        PeerMessage.AboutSnapshots,
        PeerMessage.AboutSleep,
        PeerMessage.Introduction,
        PeerMessage.Removed,
        PeerMessage.OtherLife,
        PeerMessage.Acknowledged,
        PeerMessage.AboutNamesakes,
        FlushNotice,
        LogEndReport,
        Outvoted,
        Resignation {

  /** The transfer id that means that no leadership transfer is in progress. */
  long NO_TRANSFER = 0;

  /** The maximum encoded size of an entry, a request or an outcome, apart from its payload. */
  int NUMBERS_BYTES = 24;

  /**
   * Returns the sender's term. For a pre-vote request, and for a reply that grants it, this is the
   * term of the intended election.
   */
  long term();

  <R> R accept(Visitor<R> visitor);

  /** Returns true for a reply, which must be addressed to the boot id that sent the request. */
  boolean answers();

  /**
   * Returns true if the receiver accepts the message only from a member. That applies to replies,
   * forwarded commands, messages that tell the receiver to act, and everything that a leader sends.
   * A vote request may come from a non-member, and is judged only by term, log and leader
   * stickiness. If the receiver may not know yet that the sender is a member, the sender first
   * sends an {@link Introduction}.
   */
  default boolean isOfMembersOnly() {
    return true;
  }

  /**
   * Returns true if the message promises that something is durable. Such a message is sent only
   * when everything that its sender recorded before it is on disk.
   */
  default boolean promises() {
    return false;
  }

  /** Has one method for each message, so a handler that omits a message does not compile. */
  interface Visitor<R> {
    R onVoteRequest(VoteRequest request);

    R onVoteReply(VoteReply reply);

    R onAppendEntries(AppendEntries append);

    R onAppendReply(AppendReply reply);

    R onHeartbeat(Heartbeat heartbeat);

    R onHeartbeatReply(HeartbeatReply reply);

    R onInstallSnapshot(InstallSnapshot install);

    R onInstallSnapshotReply(InstallSnapshotReply reply);

    R onPreVoteRequest(PreVoteRequest request);

    R onPreVoteReply(PreVoteReply reply);

    R onTimeoutNow(TimeoutNow now);

    R onReadIndexRequest(ReadIndexRequest request);

    R onReadIndexReply(ReadIndexReply reply);

    R onForwardProposal(ForwardProposal forward);

    R onForwardReply(ForwardReply reply);

    R onSnapshots(AboutSnapshots message);

    R onIntroduction(Introduction introduction);

    R onRemoved(Removed notice);

    R onOtherLife(OtherLife notice);

    R onAcknowledged(Acknowledged reminder);

    R onNamesakes(AboutNamesakes message);

    R onSleep(AboutSleep message);

    @InternalApi
    R onResignation(Resignation resignation);

    @InternalApi
    R onOutvoted(Outvoted verdict);

    @InternalApi
    R onLogEnd(LogEndReport end);

    @InternalApi
    R onFlushNotice(FlushNotice notice);
  }

  // --- the Raft paper: Figures 2 and 13

  /**
   * The RequestVote call of the Raft paper (section 5.2).
   *
   * @param term the candidate's term
   * @param last the end of the candidate's log
   * @param transferId the leadership transfer that made the sender a candidate, or {@link
   *     #NO_TRANSFER}
   */
  record VoteRequest(long term, LogPosition last, long transferId) implements PeerMessage {
    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.onVoteRequest(this);
    }

    @Override
    public boolean answers() {
      return false;
    }

    @Override
    public boolean isOfMembersOnly() {
      return false;
    }
  }

  /**
   * The reply to a {@link VoteRequest}.
   *
   * @param term the term of the member that replies
   */
  record VoteReply(long term, VoteVerdict verdict) implements PeerMessage {
    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.onVoteReply(this);
    }

    @Override
    public boolean answers() {
      return true;
    }

    @Override
    public boolean promises() {
      return verdict.granted();
    }
  }

  /**
   * The AppendEntries call of the Raft paper (section 5.3). Like a heartbeat, it counts as contact
   * with the leader.
   *
   * @param slice the entries, with the position of the entry before them
   * @param commitIndex the leader's commit index
   * @param sentNanos the send time on the leader's clock
   * @param transferId the leadership transfer that is in progress, or {@link #NO_TRANSFER}
   * @param electionTimeoutNanos the leader's election timeout. No lease that depends on this leader
   *     lasts longer
   * @param placed the log index and the id of each request in the slice that the receiver has
   *     forwarded to the leader since the receiver last started
   */
  record AppendEntries(
      long term,
      EntrySlice slice,
      long commitIndex,
      long sentNanos,
      long transferId,
      long electionTimeoutNanos,
      List<Placed> placed)
      implements PeerMessage {

    /** Creates the message of a leader that uses no lease, without forwarded requests. */
    public AppendEntries(
        long term, EntrySlice slice, long commitIndex, long sentNanos, long transferId) {
      this(term, slice, commitIndex, sentNanos, transferId, 0, List.of());
    }

    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.onAppendEntries(this);
    }

    @Override
    public boolean isBulk() {
      return true;
    }

    @Override
    public long carriedBytes() {
      long bytes = (long) NUMBERS_BYTES * placed.size();
      for (LogEntry entry : slice.entries()) {
        bytes += NUMBERS_BYTES + entry.payload().length;
      }
      return bytes;
    }

    @Override
    public boolean answers() {
      return false;
    }
  }

  /**
   * The reply to an {@link AppendEntries}.
   *
   * @param sentNanos the value from the request
   * @param success true if the follower's log durably matches the leader's up to {@code index}, and
   *     false if it does not match at {@code previousIndex}
   * @param previousIndex the index before the entries of the request
   * @param index on success, the last matching index, which is never beyond the entries of the
   *     request. On refusal, the last index that may match, where the leader should probe next
   * @param conflictTerm on refusal, the term at {@code index}, so that the leader needs only one
   *     probe per term; 0 if there is none
   * @param holdOffNanos how long after this contact the follower refuses other candidates, or 0 if
   *     it makes no such promise
   * @param isAwaited whether a reader at the follower waits for entries, so that the leader is to
   *     announce their commit at once
   */
  record AppendReply(
      long term,
      long sentNanos,
      boolean success,
      long previousIndex,
      long index,
      long conflictTerm,
      long holdOffNanos,
      boolean isAwaited)
      implements PeerMessage {

    /** Creates the reply of a follower at which nobody waits. */
    public AppendReply(
        long term,
        long sentNanos,
        boolean success,
        long previousIndex,
        long index,
        long conflictTerm,
        long holdOffNanos) {
      this(term, sentNanos, success, previousIndex, index, conflictTerm, holdOffNanos, false);
    }

    /** Creates the reply of a follower that promises no leader stickiness. */
    public AppendReply(
        long term,
        long sentNanos,
        boolean success,
        long previousIndex,
        long index,
        long conflictTerm) {
      this(term, sentNanos, success, previousIndex, index, conflictTerm, 0);
    }

    /** Returns this reply for a follower at which a reader waits. */
    public AppendReply awaited() {
      return new AppendReply(
          term, sentNanos, success, previousIndex, index, conflictTerm, holdOffNanos, true);
    }

    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.onAppendReply(this);
    }

    @Override
    public boolean answers() {
      return true;
    }

    @Override
    public boolean promises() {
      return success;
    }
  }

  /**
   * Tells a follower that the leader is alive. A heartbeat neither promises nor requests anything
   * durable, so it never waits for a disk on either side.
   *
   * @param commitIndex the leader's commit index if the entry at that index is from the current
   *     term, and otherwise 0
   * @param sentNanos the send time on the leader's clock
   * @param transferId the leadership transfer that is in progress, or {@link #NO_TRANSFER}
   * @param electionTimeoutNanos the leader's election timeout. No lease that depends on this leader
   *     lasts longer
   * @param provenNanos a time on the receiver's clock, or {@link #NOTHING_PROVEN}. Every write that
   *     was confirmed by that time is in the log up to {@code commitIndex}
   * @param resultsThrough 0 if {@code results} is empty, and otherwise an index beyond the log
   * @param results samples of the leader's running hash of results, or none
   * @param durableIndex the last index on the leader's disk. Followers remember it, so that they
   *     notice if the leader later restarts on an older copy of its disk
   * @param sharedIndex the index up to which all members have the committed log. Later entries are
   *     kept for members that are absent. The value is 0 if that index is unknown, or if the state
   *     is so small that an absent member can catch up from a snapshot instead
   */
  record Heartbeat(
      long term,
      long commitIndex,
      long sentNanos,
      long transferId,
      long electionTimeoutNanos,
      long provenNanos,
      long resultsThrough,
      List<Integer> results,
      long durableIndex,
      long sharedIndex)
      implements PeerMessage {

    /**
     * The value of {@code provenNanos} if the leader cannot prove that its commit index is current,
     * or has not received a reading of the receiver's clock.
     */
    public static final long NOTHING_PROVEN = Long.MIN_VALUE;

    /** Creates a heartbeat for a follower whose results agree with the leader's. */
    public Heartbeat(
        long term,
        long commitIndex,
        long sentNanos,
        long transferId,
        long electionTimeoutNanos,
        long provenNanos) {
      this(
          term,
          commitIndex,
          sentNanos,
          transferId,
          electionTimeoutNanos,
          provenNanos,
          0,
          List.of(),
          0,
          0);
    }

    /** Creates a heartbeat with {@link #NOTHING_PROVEN}. */
    public Heartbeat(
        long term, long commitIndex, long sentNanos, long transferId, long electionTimeoutNanos) {
      this(term, commitIndex, sentNanos, transferId, electionTimeoutNanos, NOTHING_PROVEN);
    }

    /** Creates the heartbeat of a leader that uses no lease. */
    public Heartbeat(long term, long commitIndex, long sentNanos, long transferId) {
      this(term, commitIndex, sentNanos, transferId, 0);
    }

    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.onHeartbeat(this);
    }

    @Override
    public boolean answers() {
      return false;
    }
  }

  /**
   * The reply to a {@link Heartbeat}.
   *
   * @param sentNanos the value from the heartbeat
   * @param matchIndex the index up to which the follower's log is durable and known to match the
   *     leader's. It covers only writes that had finished before the heartbeat arrived
   * @param lastIndex the last index at which the follower's log is known to match the leader's,
   *     whether durable or not. From this hint the leader can tell that an append was lost, or that
   *     a restarted follower no longer knows how far the logs match
   * @param holdOffNanos how long after this contact the follower refuses other candidates, or 0 if
   *     it makes no such promise
   * @param appliedIndex the last entry that the follower has applied
   * @param awaitsStateAt the minimum index of the snapshot that the follower's state machine needs,
   *     or 0 if it needs none
   * @param snapshotIndex the last entry in the follower's newest snapshot, or in its state
   *     machine's durable store
   * @param ownNanos the send time on the follower's clock
   * @param version the newest version that the follower's state machine supports
   * @param resultHash the running hash of the follower's results at {@code appliedIndex}, or 0 or
   *     -1 if it has none that the leader can compare
   * @param differsAt the first command whose result is known to differ from the leader's, or 0 if
   *     there is none. With the hash 0, it only asks for samples before that index
   */
  record HeartbeatReply(
      long term,
      long sentNanos,
      long matchIndex,
      long lastIndex,
      long holdOffNanos,
      long appliedIndex,
      long awaitsStateAt,
      long snapshotIndex,
      long ownNanos,
      int version,
      int resultHash,
      long differsAt)
      implements PeerMessage {

    /**
     * Creates the reply of a follower that promises no leader stickiness and has applied nothing.
     */
    public HeartbeatReply(long term, long sentNanos, long matchIndex, long lastIndex) {
      this(term, sentNanos, matchIndex, lastIndex, 0, 0, 0, 0, 0, 1, 0, 0);
    }

    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.onHeartbeatReply(this);
    }

    @Override
    public boolean answers() {
      return true;
    }
  }

  /**
   * The InstallSnapshot call of the Raft paper (section 7, Figure 13), which carries one part of a
   * snapshot.
   *
   * @param snapshot the snapshot that is being sent. Parts of snapshots with different content
   *     hashes are never mixed
   * @param offset the position of {@code bytes} in the snapshot
   * @param bytes the part, which is shared and not copied
   * @param sentNanos the send time on the leader's clock
   * @param transferId the leadership transfer that is in progress, or {@link #NO_TRANSFER}
   */
  record InstallSnapshot(
      long term,
      SnapshotDescriptor snapshot,
      long offset,
      Bytes bytes,
      long sentNanos,
      long transferId)
      implements PeerMessage {
    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.onInstallSnapshot(this);
    }

    @Override
    public boolean isBulk() {
      return true;
    }

    @Override
    public long carriedBytes() {
      return bytes.length();
    }

    @Override
    public boolean answers() {
      return false;
    }
  }

  /**
   * The reply to an {@link InstallSnapshot}.
   *
   * @param sentNanos the value from the request
   * @param snapshotIndex the index of the snapshot that the reply is about
   * @param nextOffset the number of bytes that the follower has, which is where the next part
   *     starts
   * @param done true if the follower durably has everything up to {@code snapshotIndex}, either
   *     from the snapshot or from its own log
   */
  record InstallSnapshotReply(
      long term, long sentNanos, long snapshotIndex, long nextOffset, boolean done)
      implements PeerMessage {
    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.onInstallSnapshotReply(this);
    }

    @Override
    public boolean answers() {
      return true;
    }

    @Override
    public boolean promises() {
      return done;
    }
  }

  // --- the thesis: pre-votes, leadership transfer, reads and forwarding

  /**
   * Asks whether the sender could win an election (thesis 9.6). The request changes nothing at the
   * receiver.
   *
   * @param term the term that the election would have, which is the sender's next term
   * @param round the number of this round of requests, which is unique for the sender's boot id
   * @param last the end of the sender's log
   */
  record PreVoteRequest(long term, long round, LogPosition last) implements PeerMessage {
    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.onPreVoteRequest(this);
    }

    @Override
    public boolean answers() {
      return false;
    }

    @Override
    public boolean isOfMembersOnly() {
      return false;
    }
  }

  /**
   * The reply to a {@link PreVoteRequest}.
   *
   * @param term the requested term if the pre-vote is granted, and otherwise the term of the member
   *     that replies
   * @param round the value from the request
   */
  record PreVoteReply(long term, long round, VoteVerdict verdict) implements PeerMessage {
    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.onPreVoteReply(this);
    }

    @Override
    public boolean answers() {
      return true;
    }
  }

  /**
   * Tells the receiver to start an election at once, as part of a leadership transfer (thesis
   * 3.10).
   *
   * @param transferId the id of the transfer. The leader's latest heartbeat or append must have
   *     carried the same id. It is never {@link #NO_TRANSFER}
   * @param last the end of the leader's log, which must also be the end of the receiver's log
   * @param leasesNanos how much longer the leases that depend on this leader or an earlier one may
   *     last
   */
  record TimeoutNow(long term, long transferId, LogPosition last, long leasesNanos)
      implements PeerMessage {

    /** Creates the message of a leader that uses no lease. */
    public TimeoutNow(long term, long transferId, LogPosition last) {
      this(term, transferId, last, 0);
    }

    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.onTimeoutNow(this);
    }

    @Override
    public boolean answers() {
      return false;
    }
  }

  /**
   * Asks the leader for the index that the sender must apply before it answers its pending reads
   * (thesis 6.4).
   *
   * @param round the number of the request, which is unique for the sender's boot id. The request
   *     covers the reads that were pending when it was first sent
   * @param byLease whether the leader's lease is sufficient proof that it is still the leader
   * @param trace the {@link RequestTrace#context} of the first traced read
   */
  record ReadIndexRequest(long term, long round, boolean byLease, String trace)
      implements PeerMessage {

    /** Creates a request for reads that are not traced. */
    public ReadIndexRequest(long term, long round, boolean byLease) {
      this(term, round, byLease, "");
    }

    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.onReadIndexRequest(this);
    }

    @Override
    public boolean answers() {
      return false;
    }
  }

  /**
   * The reply to a {@link ReadIndexRequest}.
   *
   * @param round the value from the request. It is never 0, because the wire format encodes a
   *     {@link Resignation} as a reply with the round 0
   * @param index a committed index that covers every write that was confirmed when the request
   *     arrived. It is 0 if the sender is no longer the leader or cannot reach a majority
   */
  record ReadIndexReply(long term, long round, long index) implements PeerMessage {
    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.onReadIndexReply(this);
    }

    @Override
    public boolean answers() {
      return true;
    }
  }

  /**
   * Carries clients' commands to the leader from another member.
   *
   * @param term the only term in which the commands may be appended
   * @param requests at least one command, in the order in which they are to be appended
   */
  record ForwardProposal(long term, List<Forwarded> requests) implements PeerMessage {
    public ForwardProposal {
      requests = List.copyOf(requests);
      requireSome(requests);
    }

    /** Creates a message with one command of the application. */
    public ForwardProposal(long term, long requestId, Bytes command) {
      this(term, List.of(new Forwarded(requestId, command, LogEntry.Kind.COMMAND)));
    }

    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.onForwardProposal(this);
    }

    @Override
    public boolean isBulk() {
      return true;
    }

    @Override
    public long carriedBytes() {
      return requests.stream().mapToLong(Forwarded::carriedBytes).sum();
    }

    @Override
    public boolean answers() {
      return false;
    }
  }

  /**
   * A client's command in a {@link ForwardProposal}.
   *
   * @param requestId the id of the request, which is unique for the sender's boot id
   * @param command the command, which is shared and not copied
   * @param kind the value of {@link ClientRequest#kind}
   * @param trace the value of {@link RequestTrace#context}
   */
  record Forwarded(long requestId, Bytes command, LogEntry.Kind kind, String trace) {

    /** Creates a request that is not traced. */
    public Forwarded(long requestId, Bytes command, LogEntry.Kind kind) {
      this(requestId, command, kind, "");
    }

    /** Returns an upper bound on the bytes that this request takes in a message. */
    public int carriedBytes() {
      return NUMBERS_BYTES + command.length() + trace.length();
    }
  }

  /** Says that the forwarded request with this id was appended at this index. */
  record Placed(long index, long requestId) {}

  /**
   * The leader's reply with the outcomes of forwarded requests. The requests of one {@link
   * ForwardProposal} may be answered by several replies, and one reply may answer several
   * proposals. A result is sent only when the command is committed and applied.
   *
   * @param term the term of the requests
   * @param outcomes at least one outcome
   */
  record ForwardReply(long term, List<Answered> outcomes) implements PeerMessage {
    public ForwardReply {
      outcomes = List.copyOf(outcomes);
      requireSome(outcomes);
    }

    /** Creates a reply with the outcome of one request. */
    public ForwardReply(long term, long requestId, Outcome outcome) {
      this(term, List.of(new Answered(requestId, outcome)));
    }

    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.onForwardReply(this);
    }

    @Override
    public boolean isBulk() {
      return true;
    }

    @Override
    public long carriedBytes() {
      return outcomes.stream().mapToLong(Answered::carriedBytes).sum();
    }

    @Override
    public boolean answers() {
      return true;
    }
  }

  /** The outcome of the {@link Forwarded} request with this id. */
  record Answered(long requestId, Outcome outcome) {
    /**
     * Returns an upper bound on the bytes that this outcome takes in a message. Each character of a
     * failure's text counts as three bytes.
     */
    public int carriedBytes() {
      return NUMBERS_BYTES
          + (outcome instanceof Outcome.Committed done
              ? done.result().length
              : 3 * outcome.toString().length());
    }
  }

  // --- extensions: snapshots from any member, membership, restarts and duplicate processes

  /**
   * The messages with which a member fetches a snapshot from any member that has one, regardless of
   * their roles.
   */
  sealed interface AboutSnapshots extends PeerMessage
      permits FetchSnapshot, SnapshotWanted, SnapshotPart {
    @Override
    default <R> R accept(Visitor<R> visitor) {
      return visitor.onSnapshots(this);
    }

    /**
     * Returns false, so that these messages need not be addressed to a boot id. The two members may
     * never have talked before, because the leader chooses the source of a snapshot.
     */
    @Override
    default boolean answers() {
      return false;
    }
  }

  /**
   * The messages that put an idle group to sleep and wake it. The subtypes are internal, and a
   * later release may have more.
   */
  sealed interface AboutSleep extends PeerMessage permits Sleep, WakeUp {
    @Override
    default <R> R accept(Visitor<R> visitor) {
      return visitor.onSleep(this);
    }

    @Override
    default boolean answers() {
      return false;
    }
  }

  /**
   * Says that the sender is the leader or a candidate under a configuration that the receiver may
   * not have yet. The receiver has to accept the sender as a member, because it may get that
   * configuration only from the sender (thesis 4.1). The message does not change any term.
   *
   * @param term the sender's term, for information only
   * @param members the position of that configuration in the log
   */
  record Introduction(long term, LogPosition members) implements PeerMessage {
    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.onIntroduction(this);
    }

    @Override
    public boolean answers() {
      return false;
    }

    @Override
    public boolean isOfMembersOnly() {
      return false;
    }
  }

  /**
   * Tells a node that asks for votes that it is no longer a member. The message does not change any
   * term.
   *
   * @param term the sender's term, for information only
   * @param committed a position that the sender knows to be committed, at which the receiver is not
   *     a member
   */
  record Removed(long term, LogPosition committed) implements PeerMessage {
    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.onRemoved(this);
    }

    @Override
    public boolean answers() {
      return false;
    }

    @Override
    public boolean isOfMembersOnly() {
      return false;
    }
  }

  /**
   * Announces that the sender has restarted. A member sends it to all others when it starts, and
   * later to any member that still addresses messages to one of its old boot ids. The header
   * carries the present boot id, and the receiver replies with {@link Acknowledged}. The message
   * does not change any term.
   *
   * @param term the sender's term, for information only
   */
  record OtherLife(long term) implements PeerMessage {
    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.onOtherLife(this);
    }

    @Override
    public boolean answers() {
      return false;
    }
  }

  /**
   * The reply to an {@link OtherLife}. It reminds the restarted member of what it promised in its
   * earlier runs. If that member's disk still has everything that it promised, the member does not
   * need to do anything. The message does not change any term.
   *
   * @param term the sender's term, for information only
   * @param promised the latest term in which the restarted member voted, acknowledged entries or
   *     was the leader, and the end of its log at that time; {@link LogPosition#ZERO} if the sender
   *     has heard nothing from that member
   * @param committed the latest entry that the sender knows to be committed
   * @param knownStart the latest start number of the restarted member that the sender knows, or 0
   *     if the sender knows none. Each member numbers its starts, and stores the number on its disk
   * @param ownStart the sender's own start number, if that number is already on its disk
   */
  record Acknowledged(
      long term, LogPosition promised, LogPosition committed, long knownStart, long ownStart)
      implements PeerMessage {
    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.onAcknowledged(this);
    }

    /**
     * Returns true, because the message is valid only for the boot id that sent the {@link
     * OtherLife}.
     */
    @Override
    public boolean answers() {
      return true;
    }
  }

  /**
   * The messages with which the members find out whether two processes use the same node id. They
   * do not affect terms.
   */
  sealed interface AboutNamesakes extends PeerMessage {
    /**
     * The maximum number of boot ids in a message. A message lists only the boot ids of the last
     * few seconds, and no member restarts that often in so short a time.
     */
    int MAX_LIVES = 8;

    @Override
    default <R> R accept(Visitor<R> visitor) {
      return visitor.onNamesakes(this);
    }

    @Override
    default boolean answers() {
      return false;
    }
  }

  /**
   * Lists the boot ids under which the sender has recently heard from {@code member}. If there are
   * several, every receiver forwards the list to that member. Different receivers may reach
   * different processes under that node id, so forwarding helps the list to reach each of those
   * processes.
   *
   * @param term the sender's term, for information only
   * @param lives at most {@link #MAX_LIVES} boot ids
   * @param doubted whether it is proven that two of those boot ids belong to processes that run at
   *     the same time
   * @param ending the boot id of the duplicate process that has to stop permanently, or {@link
   *     Header#UNKNOWN_LIFE} if that is not decided
   */
  record LivesHeard(long term, NodeId member, List<Long> lives, boolean doubted, long ending)
      implements AboutNamesakes {
    public LivesHeard {
      lives = List.copyOf(lives);
      doubted |= ending != Header.UNKNOWN_LIFE;
    }

    /** Creates a message that tells no process to stop. */
    public LivesHeard(long term, NodeId member, List<Long> lives, boolean doubted) {
      this(term, member, lives, doubted, Header.UNKNOWN_LIFE);
    }
  }

  /**
   * Confirms that the sender is still running after it has learned of other boot ids with its node
   * id. If each of two processes sends this message with the other's boot id, they have run at the
   * same time, however long the two messages were delayed.
   *
   * @param term the sender's term, for information only
   * @param others the boot ids of the other processes that the sender knew of when it sent this
   *     message; at most {@link #MAX_LIVES}
   */
  record StillHere(long term, List<Long> others) implements AboutNamesakes {
    public StillHere {
      others = List.copyOf(others);
    }
  }

  private static void requireSome(List<?> all) {
    if (all.isEmpty()) {
      throw new IllegalArgumentException("a message needs at least one request or outcome");
    }
  }
}
