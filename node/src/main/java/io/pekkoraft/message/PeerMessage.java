package io.pekkoraft.message;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.log.EntrySlice;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.log.LogPosition;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.log.SnapshotDescriptor;
import java.util.List;
import org.apache.pekko.annotation.DoNotInherit;

/**
 * A message from one member to another. Those of the Raft paper come first, then those of the
 * thesis, then the extensions of this library.
 *
 * <p>Some released names use older words: a <i>life</i> is a boot id, a <i>namesake</i> is a
 * duplicate process, and <i>hold-off</i> is leader stickiness.
 *
 * <p>Times that a message carries ({@code sentNanos}) are the sender's own monotonic clock: the
 * receiver echoes them in its answer, and only the sender reads them.
 */
@DoNotInherit
public sealed interface PeerMessage extends Carried {

  /** In place of a transfer's number: no leadership transfer is under way. */
  long NO_TRANSFER = 0;

  /** What an entry, a request or an outcome takes, at most, beside its bytes. */
  int NUMBERS_BYTES = 24;

  /** The sender's term; for a pre-vote and its grant, the term that is asked about. */
  long term();

  <R> R accept(Visitor<R> visitor);

  /** True for an answer: it must be addressed to the boot id that asked. */
  boolean answers();

  /**
   * True if it means nothing unless a member says it: answers, orders, commands, and whatever a
   * leader says. A request for a vote is judged by term, log and leader stickiness instead. A
   * member by a configuration that the receiver lacks says so by an {@link Introduction}.
   */
  default boolean isOfMembersOnly() {
    return true;
  }

  /**
   * True if the message promises something durable: it leaves only when all that its sender
   * recorded before it is on disk.
   */
  default boolean promises() {
    return false;
  }

  /** One method per message, so that a forgotten one does not compile. */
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
  }

  // --- the Raft paper: Figures 2 and 13

  /**
   * RequestVote (Raft 5.2).
   *
   * @param term the candidate's term
   * @param last end of the candidate's log
   * @param transferId the transfer that made it a candidate, or {@link #NO_TRANSFER}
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
   * @param term the receiver's term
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
   * AppendEntries (Raft 5.3); counts as contact like a heartbeat.
   *
   * @param slice the entries and what stands before them
   * @param commitIndex the leader's
   * @param sentNanos the leader's clock when it was sent
   * @param transferId the leadership transfer that is under way, or {@link #NO_TRANSFER}
   * @param electionTimeoutNanos the leader's own: no lease that rests on it lasts longer
   * @param placed all entries of the run that the sender made of requests which the receiver, in
   *     the run that the header names, had forwarded to it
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

    /** Of a leader of which no lease is to be expected, and without requests of the receiver. */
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
   * @param sentNanos of the append that is answered
   * @param success true: the log matches up to {@code index}, durably. False: it does not at {@code
   *     previousIndex}
   * @param previousIndex of the append that is answered
   * @param index success: last matching index, never beyond the append's own entries. Refusal:
   *     where to look next, the last index that may match
   * @param conflictTerm refusal: the term found at {@code index}, so that one probe a term is
   *     enough; 0 if there is none
   * @param holdOffNanos for how long after this contact the follower votes for nobody else; 0: it
   *     promises nothing
   */
  record AppendReply(
      long term,
      long sentNanos,
      boolean success,
      long previousIndex,
      long index,
      long conflictTerm,
      long holdOffNanos)
      implements PeerMessage {

    /** Of a follower that promises no leader stickiness. */
    public AppendReply(
        long term,
        long sentNanos,
        boolean success,
        long previousIndex,
        long index,
        long conflictTerm) {
      this(term, sentNanos, success, previousIndex, index, conflictTerm, 0);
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
   * The leader is alive. Promises and asks for nothing durable, so it never waits for a disk on
   * either side.
   *
   * @param commitIndex up to where the log is committed, if that entry is of this term; otherwise 0
   * @param sentNanos the leader's clock when it was sent
   * @param transferId the leadership transfer that is under way, or {@link #NO_TRANSFER}
   * @param electionTimeoutNanos the leader's own: no lease that rests on it lasts longer
   * @param provenNanos a time of the receiver's own clock: a member that has {@code commitIndex}
   *     has all that was answered until then; or {@link #NOTHING_PROVEN}
   * @param resultsThrough the last entry of which {@code results} tells; 0 for none
   * @param results for a follower whose state machine has come to another result somewhere: what
   *     this leader's has come to, a hash for each entry
   * @param durableIndex how much of its log the leader has on disk: an older copy of that disk is
   *     known by it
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
      long durableIndex)
      implements PeerMessage {

    /** In place of a time: the leader cannot say, or has not heard the receiver's clock. */
    public static final long NOTHING_PROVEN = Long.MIN_VALUE;

    /** To a follower whose results are the same. */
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
          0);
    }

    /** Of a leader that proves nothing. */
    public Heartbeat(
        long term, long commitIndex, long sentNanos, long transferId, long electionTimeoutNanos) {
      this(term, commitIndex, sentNanos, transferId, electionTimeoutNanos, NOTHING_PROVEN);
    }

    /** Of a leader of which no lease is to be expected. */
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
   * @param sentNanos of the heartbeat that is answered
   * @param matchIndex durable and known to match the leader's log: an acknowledgement that was true
   *     before it was asked for
   * @param lastIndex last index that the follower found to match, durable or not: a hint by which
   *     the leader sees that an append was lost, or that a restarted follower does not know any
   *     more where the logs meet
   * @param holdOffNanos for how long after this contact the follower votes for nobody else; 0: it
   *     promises nothing
   * @param appliedIndex how far the follower's state machine is
   * @param awaitsStateAt the follower's state machine needs a snapshot of at least this index; 0:
   *     it needs none
   * @param snapshotIndex up to where the follower's newest snapshot goes, or its state machine's
   *     own store
   * @param ownNanos the follower's clock when it sent this
   * @param version the newest that the follower's state machine knows
   * @param resultHash what its commands have resulted in, up to {@code appliedIndex}; 0: unknown
   * @param differsAt the first command that it knows to have had another result than at the leader;
   *     0: none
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

    /** Of a follower that promises nothing and has applied nothing. */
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
   * InstallSnapshot (Raft 7, Figure 13): a part of the snapshot's bytes.
   *
   * @param snapshot what is being sent; parts of snapshots with another content hash are never
   *     mixed
   * @param offset where {@code bytes} belong
   * @param bytes shared, not copied
   * @param sentNanos the leader's clock when it was sent
   * @param transferId the leadership transfer that is under way, or {@link #NO_TRANSFER}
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
   * @param sentNanos of the part that is answered
   * @param snapshotIndex the snapshot that is answered
   * @param nextOffset how many bytes the follower has; the next part starts here
   * @param done the snapshot, or a log that makes it unnecessary, is in place, durably up to {@code
   *     snapshotIndex}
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
   * Asks whether an election could be won; changes nothing at the receiver (thesis 9.6).
   *
   * @param term the term that the election would have: the sender's next
   * @param round number of the asking round, unique for the sender's boot id
   * @param last end of the sender's log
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
   * @param term of a grant: the asked term; of a refusal: the receiver's own
   * @param round the round that is answered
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
   * The leader asks the receiver to stand for election at once (thesis 3.10).
   *
   * @param transferId the transfer, which the leader's newest message must name too; never {@link
   *     #NO_TRANSFER}
   * @param last end of the leader's log, which must be the receiver's
   * @param leasesNanos how long leases may still last that rest on this leader, or on one before it
   */
  record TimeoutNow(long term, long transferId, LogPosition last, long leasesNanos)
      implements PeerMessage {

    /** Of a leader of which no lease is to be expected. */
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
   * A member that has clients' reads asks the leader what they have to see (thesis 6.4).
   *
   * @param round number of the question, unique for the sender's boot id: it is about the reads
   *     that were there when it was first asked
   * @param byLease whether the leader's lease is proof enough that it leads
   * @param trace {@link RequestTrace#context} of the first of the reads that has one
   */
  record ReadIndexRequest(long term, long round, boolean byLease, String trace)
      implements PeerMessage {

    /** For reads that nobody traces. */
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
   * @param round of the question that is answered
   * @param index a committed entry: a member that has applied it has all that was answered when the
   *     question came; 0: the sender leads no more, or hears no majority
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
   * Clients' commands, handed to the leader by a member that does not lead.
   *
   * @param term the only one in which they may be appended
   * @param requests one at least, to be appended in this order
   */
  record ForwardProposal(long term, List<Forwarded> requests) implements PeerMessage {
    public ForwardProposal {
      requests = List.copyOf(requests);
      requireSome(requests);
    }

    /** One command of the application. */
    public ForwardProposal(long term, long requestId, Bytes command) {
      this(term, List.of(new Forwarded(requestId, command, LogEntry.Kind.COMMAND)));
    }

    /**
     * Number of the first request.
     *
     * @deprecated there may be several: {@link #requests}
     */
    @Deprecated
    public long requestId() {
      return requests.get(0).requestId();
    }

    /**
     * The first command.
     *
     * @deprecated there may be several: {@link #requests}
     */
    @Deprecated
    public Bytes command() {
      return requests.get(0).command();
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
   * @param requestId number of the request, unique for the sender's boot id
   * @param command shared, not copied
   * @param kind {@link ClientRequest#kind}
   * @param trace {@link RequestTrace#context}
   */
  record Forwarded(long requestId, Bytes command, LogEntry.Kind kind, String trace) {

    /** One that nobody traces. */
    public Forwarded(long requestId, Bytes command, LogEntry.Kind kind) {
      this(requestId, command, kind, "");
    }

    /** What it takes in a message, at most. */
    public int carriedBytes() {
      return NUMBERS_BYTES + command.length() + trace.length();
    }
  }

  /** The request of the {@link ForwardProposal} with this number is the entry at this index. */
  record Placed(long index, long requestId) {}

  /**
   * How forwarded requests ended at the leader, each for itself: those of one {@link
   * ForwardProposal} may be answered by several messages, and the other way round. A result is
   * there only once it is committed and applied.
   *
   * @param term of the requests
   * @param outcomes one at least
   */
  record ForwardReply(long term, List<Answered> outcomes) implements PeerMessage {
    public ForwardReply {
      outcomes = List.copyOf(outcomes);
      requireSome(outcomes);
    }

    /** How one request ended. */
    public ForwardReply(long term, long requestId, Outcome outcome) {
      this(term, List.of(new Answered(requestId, outcome)));
    }

    /**
     * Number of the first request.
     *
     * @deprecated there may be several: {@link #outcomes}
     */
    @Deprecated
    public long requestId() {
      return outcomes.get(0).requestId();
    }

    /**
     * How the first request ended.
     *
     * @deprecated there may be several: {@link #outcomes}
     */
    @Deprecated
    public Outcome outcome() {
      return outcomes.get(0).outcome();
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

  /** How the {@link Forwarded} request with this number ended. */
  record Answered(long requestId, Outcome outcome) {
    /** What it takes in a message, at most; a character takes three bytes. */
    public int carriedBytes() {
      return NUMBERS_BYTES
          + (outcome instanceof Outcome.Committed done
              ? done.result().length
              : 3 * outcome.toString().length());
    }
  }

  // --- extensions: snapshots from any member, membership, restarts and duplicate processes

  /**
   * By these a member fetches a snapshot from any member that has one, whatever their roles are.
   */
  sealed interface AboutSnapshots extends PeerMessage
      permits FetchSnapshot, SnapshotWanted, SnapshotPart {
    @Override
    default <R> R accept(Visitor<R> visitor) {
      return visitor.onSnapshots(this);
    }

    /** They are judged by themselves: who asks may know whom it asks by its leader's word alone. */
    @Override
    default boolean answers() {
      return false;
    }
  }

  /**
   * Says that its sender leads, or asks for votes, by a configuration that the receiver may lack:
   * it has to believe the one from whom it will get it (thesis 4.1). Changes no term.
   *
   * @param term the sender's term, for information only
   * @param members where that configuration stands in the log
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
   * Tells a node that asks for votes that it is no longer a member. Changes no term.
   *
   * @param term the sender's term, for information only
   * @param committed up to here the sender knows the log to be committed, and the members at that
   *     place are others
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
   * Announces that the sender has restarted: to all members at its start, and to any that addresses
   * an old boot id. The header carries the present one. The receiver answers with {@link
   * Acknowledged}. Changes no term.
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
   * Answers the {@link OtherLife} of a restarted member with what that member promised in its
   * earlier runs. If its disk still has all that, it need not do anything. Changes no term.
   *
   * @param term the sender's term, for information only
   * @param promised the newest term in which it voted, acknowledged or led, and up to where it had
   *     the log then; {@link LogPosition#ZERO} if nothing was heard
   * @param committed the newest entry that the sender knows to be committed
   * @param knownStart number of the newest start of the receiver that the sender knows; 0: none
   * @param ownStart that of the sender's own, if it is on its disk
   */
  record Acknowledged(
      long term, LogPosition promised, LogPosition committed, long knownStart, long ownStart)
      implements PeerMessage {
    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.onAcknowledged(this);
    }

    /** Meant only for the boot id that announced itself. */
    @Override
    public boolean answers() {
      return true;
    }
  }

  /**
   * By these the members find out whether two processes have one member's name. Says nothing about
   * terms.
   */
  sealed interface AboutNamesakes extends PeerMessage {
    /** More starts of one member than anybody hears of within a few seconds. */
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
   * Which starts of a member its sender has heard itself, of late. Passed on to that member by all
   * who hear of more than one: each may reach another process.
   *
   * @param term the sender's term, for information only
   * @param lives at most {@link #MAX_LIVES}
   * @param doubted whether it is proven that two of them run at one time
   * @param ending the one that has to stop for good, since the group knows the other; {@link
   *     Header#UNKNOWN_LIFE} if that is not decided
   */
  record LivesHeard(long term, NodeId member, List<Long> lives, boolean doubted, long ending)
      implements AboutNamesakes {
    public LivesHeard {
      lives = List.copyOf(lives);
      doubted |= ending != Header.UNKNOWN_LIFE;
    }

    /** Nobody has to stop, as far as its sender knows. */
    public LivesHeard(long term, NodeId member, List<Long> lives, boolean doubted) {
      this(term, member, lives, doubted, Header.UNKNOWN_LIFE);
    }
  }

  /**
   * A process that was told of other starts of its member runs. A member that hears the same from
   * one of those knows that both run at one time, however late the two messages are.
   *
   * @param term the sender's term, for information only
   * @param others had begun when this was said; at most {@link #MAX_LIVES}
   */
  record StillHere(long term, List<Long> others) implements AboutNamesakes {
    public StillHere {
      others = List.copyOf(others);
    }
  }

  private static void requireSome(List<?> all) {
    if (all.isEmpty()) {
      throw new IllegalArgumentException("a message about no request");
    }
  }
}
