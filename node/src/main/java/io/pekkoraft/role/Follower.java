package io.pekkoraft.role;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.log.LogPosition;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.ClientRequest;
import io.pekkoraft.message.FlushNotice;
import io.pekkoraft.message.Header;
import io.pekkoraft.message.NodeCommand.Timeout;
import io.pekkoraft.message.PeerMessage.AppendEntries;
import io.pekkoraft.message.PeerMessage.ForwardReply;
import io.pekkoraft.message.PeerMessage.Heartbeat;
import io.pekkoraft.message.PeerMessage.InstallSnapshot;
import io.pekkoraft.message.PeerMessage.ReadIndexReply;
import io.pekkoraft.message.PeerMessage.TimeoutNow;
import io.pekkoraft.message.ReadRequest;
import io.pekkoraft.message.Refusals;
import io.pekkoraft.message.Sleep;
import io.pekkoraft.role.apply.Applying;
import io.pekkoraft.role.identity.PeerCheck;
import io.pekkoraft.role.leadership.ElectionTimer;
import io.pekkoraft.role.leadership.LeaderStickiness;
import io.pekkoraft.role.read.FollowerReads;
import io.pekkoraft.role.request.Forwarding;
import io.pekkoraft.rules.AppendRule;
import io.pekkoraft.state.RaftEvent;
import java.util.List;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;

/**
 * A member that accepts entries from the leader (Raft 5.3), and starts an election when the leader
 * is silent (Raft 5.2).
 *
 * <p>Entered from {@link Recovering}, and from the other active roles when they learn of a leader
 * or a newer term. Becomes {@link PreCandidate} after an election timeout, and {@link Candidate}
 * when the leader transfers the leadership to it.
 *
 * <p>Two extensions of Raft have their own classes: {@link FollowerCommit} and {@link
 * FollowerSleep}.
 */
@InternalApi
public final class Follower extends Role {
  private final ElectionTimer timer;
  private final FollowerReplies replies;
  private final FollowerReads reads;
  private final FollowerCommit commit;
  private final FollowerSleep sleep;
  private final Applying applying;
  private final LeaderStickiness stickiness;

  private boolean hasHeardLeader;

  Follower(Subsystems subsystems) {
    super(subsystems);
    this.applying = subsystems.applying;
    this.stickiness = subsystems.stickiness;
    this.timer = new ElectionTimer(node, stickiness, subsystems.rounds, this::randomElectionNanos);
    this.replies = new FollowerReplies(subsystems);
    this.reads = new FollowerReads(node, subsystems.reads);
    this.commit = new FollowerCommit(subsystems, replies, this::leader);
    this.sleep = new FollowerSleep(subsystems, reads, timer);
  }

  /**
   * Creates the role in which a member begins after it has started. The time spent reading the
   * stored log counts towards its first election timeout.
   */
  static Follower afterRecovery(Subsystems subsystems) {
    Follower follower = new Follower(subsystems);
    follower.timer.countRecovery();
    return follower;
  }

  @Override
  public RaftStatus.Role kind() {
    return RaftStatus.Role.FOLLOWER;
  }

  @Override
  Role enter() {
    timer.start();
    return this;
  }

  /** Sets the pending reads aside, so that the next role can retry or refuse them. */
  @Override
  void leave() {
    applying.handDeferred();
    subsystems.held.hold(reads.takeAll());
  }

  /**
   * Returns the leader of this term, or null if no leader is known or the leader has been silent
   * for too long.
   */
  @Override
  public @Nullable NodeId leader() {
    NodeId heard = node.contact().leaderOf(state().term());
    boolean steppedDown = node.self().equals(heard);
    boolean isRecent = timer.isLeaderRecent() || subsystems.sleeping.isAsleep();
    return isRecent && !steppedDown && !subsystems.duplicates.isShared() ? heard : null;
  }

  @Override
  String reason() {
    if (leader() != null) {
      return "";
    }
    return subsystems.ownMembership.isRemoved()
        ? subsystems.noMember()
        : "this member has heard no leader in term "
            + state().term()
            + " yet, and waits for one to be elected";
  }

  @Override
  Outcome.NoLeader noLeader() {
    return leader() == null && subsystems.ownMembership.isRemoved()
        ? Refusals.MEMBER_WAS_REMOVED
        : super.noLeader();
  }

  // --- AppendEntries (Raft 5.3)

  @Override
  Role onAppendEntries(Header header, AppendEntries append) {
    NodeId from = header.from();
    if (!heardLeader(
        from, append.sentNanos(), append.transferId(), append.electionTimeoutNanos())) {
      return twoLeaders(from);
    }
    if (!node.isWitness() && append.slice().entries().stream().anyMatch(LogEntry::lacksPayload)) {
      return alarm(
          "this member is listed as a witness but runs as a full member: remove it, and let it join"
              + " again with an empty data directory");
    }
    AppendRule.Verdict verdict = AppendRule.decide(state(), append.slice());
    if (verdict instanceof AppendRule.Accept accept) {
      subsystems.compaction.budget().unloadIfStopped();
      return holdsBack(accept.append()) ? this : accept(header, append, accept);
    }
    if (verdict instanceof AppendRule.Refuse refuse) {
      replies.answer(from, append, false, refuse.index(), refuse.term());
      return this;
    }
    return alarm("the log of leader " + from + " contradicts this one: " + verdict);
  }

  /**
   * Returns whether these entries must be dropped because the log is full. The leader resends them
   * as if they were lost. A new leader's no-op entry is still accepted, because it commits the
   * earlier entries.
   */
  private boolean holdsBack(List<LogEntry> entries) {
    return !entries.isEmpty()
        && subsystems.compaction.budget().holdsBack(subsystems.fetch.hasWillingSource())
        && entries.stream().anyMatch(entry -> entry.kind().mayHoldCommand())
        && !subsystems.compaction.budget().takesForRepair(entries);
  }

  private Role accept(Header header, AppendEntries append, AppendRule.Accept accept) {
    if (accept.truncateFrom() > 0) {
      node.record(new RaftEvent.LogTruncated(accept.truncateFrom()));
    }
    if (!accept.append().isEmpty()) {
      node.record(new RaftEvent.EntriesAppended(entriesToStore(accept.append())));
    }
    long matched = append.slice().lastIndex();
    node.contact().matched(matched);
    subsystems.requests.forwards().told(append, PeerCheck.namesBootId(header));
    commit.afterAppend(Math.min(append.commitIndex(), matched));
    replies.answer(header.from(), append, true, matched, 0);
    return this;
  }

  private List<LogEntry> entriesToStore(List<LogEntry> entries) {
    return node.isWitness() ? entries.stream().map(LogEntry::forWitness).toList() : entries;
  }

  // --- heartbeats, which are answered without waiting for the disk

  @Override
  Role onHeartbeat(Header header, Heartbeat heartbeat) {
    NodeId from = header.from();
    if (!heardLeader(
        from, heartbeat.sentNanos(), heartbeat.transferId(), heartbeat.electionTimeoutNanos())) {
      return twoLeaders(from);
    }
    long matched = node.contact().matchedIndex();
    if (heartbeat.commitIndex() > 0) {
      state().heardCommitted(new LogPosition(state().term(), heartbeat.commitIndex()));
    }
    // Commit nothing unless this log matches the leader's up to the leader's commit index. A
    // missing entry could be an order to skip an earlier command. If this member committed only the
    // entries that it has, it would apply that command by mistake.
    if (heartbeat.commitIndex() <= matched) {
      applying.commitTo(heartbeat.commitIndex());
    }
    applying.handDeferred();
    if (heartbeat.provenNanos() != Heartbeat.NOTHING_PROVEN && PeerCheck.namesBootId(header)) {
      subsystems.reads.provenFresh(heartbeat.commitIndex(), heartbeat.provenNanos());
    }
    subsystems.lateLeader.heard(from, heartbeat);
    subsystems.results.compare(header, heartbeat);
    subsystems.compaction.absent().allHave(heartbeat.sharedIndex());
    replies.answer(header, heartbeat, matched);
    subsystems.forwarding.repeatLost(from);
    reads.heard(from);
    return this;
  }

  // --- InstallSnapshot (Raft 7)

  @Override
  Role onInstallSnapshot(Header header, InstallSnapshot install) {
    if (!heardLeader(header.from(), install.sentNanos(), install.transferId(), 0)) {
      return twoLeaders(header.from());
    }
    subsystems.receiver.onInstallSnapshot(header.from(), install);
    return this;
  }

  /**
   * Accepts the sender as leader. Returns false if this term already has another leader (Raft 5.2).
   */
  private boolean heardLeader(
      NodeId from, long sentNanos, long transferId, long electionTimeoutNanos) {
    long term = state().term();
    NodeId known = node.contact().leaderOf(term);
    if (known != null && !known.equals(from)) {
      return false;
    }
    stickiness.heard(from, electionTimeoutNanos);
    node.contact()
        .heard(from, term, node.monotonicNanos(), sentNanos, transferId, stickiness.nanos());
    subsystems.rounds.leaderKnown();
    subsystems.absences.leaderKnown();
    timer.leaderHeard();
    if (known == null || !hasHeardLeader) {
      hasHeardLeader = true;
      node.observer().leaderKnown(from, term);
    }
    if (known == null) {
      subsystems.staleDisk.greetUnanswered(from);
      reads.leaderChanged(from);
      onRequests(subsystems.held.succeeded(from, term));
    }
    return true;
  }

  private Role twoLeaders(NodeId other) {
    return alarm("two leaders in term " + state().term() + ": " + leader() + " and " + other);
  }

  // --- the election timeout (Raft 5.2)

  @Override
  Role onTimeout(Timeout timeout) {
    if (timeout != Timeout.ELECTION) {
      return this;
    }
    if (subsystems.staleDisk.isOlder()) {
      return dismissForStaleDisk();
    }
    doPeriodicWork();
    long leftNanos = timer.leftNanos();
    if (leftNanos > 0) {
      subsystems.staleDisk.renewIfDue();
      node.arm(Timeout.ELECTION, leftNanos);
      return this;
    }
    long extraNanos = timer.extraNanos();
    if (extraNanos > 0) {
      sleep.wakeSilentLeader();
      node.arm(Timeout.ELECTION, extraNanos);
      return this;
    }
    if (!subsystems.ownMembership.mayStand() || subsystems.results.yieldsElection()) {
      return keepWaiting();
    }
    if (!node.takeElectionTurn()) {
      subsystems.absences.awaitsTurn();
      return this;
    }
    String reason = "no leader heard for " + timer.timeoutNanos() / 1_000_000 + " ms";
    return become(new PreCandidate(subsystems), reason);
  }

  private void doPeriodicWork() {
    applying.handDeferred(); // No heartbeat triggers this if the leader has failed.
    subsystems.requests.forwards().forgetDone();
    subsystems.reads.forgetDone();
    subsystems.held.forgetDone();
    subsystems.compaction.takeIfFull();
    subsystems.stalls.check();
    NodeId leader = leader();
    if (leader != null) {
      subsystems.absences.follows(leader);
      subsystems.staleDisk.greetUnanswered(leader);
    }
  }

  /** Handles the election timeout of a member that may not stand for election. */
  private Role keepWaiting() {
    if (subsystems.noMember().isEmpty()) {
      subsystems.absences.leaderMissing();
    } else {
      subsystems.absences.leave();
    }
    subsystems.held.hold(reads.takeAll());
    subsystems.held.failed(reason(), noLeader());
    if (node.isWitness() && !hasHeardLeader && !subsystems.ownMembership.isRemoved()) {
      // A witness requests no votes, so without a leader it would never contact its peers again.
      subsystems.staleDisk.greetAll();
    }
    sleep.wakeSilentLeader();
    node.arm(Timeout.ELECTION, timer.timeoutNanos());
    return this;
  }

  private Role dismissForStaleDisk() {
    long leftNanos = subsystems.staleDisk.patienceNanos();
    if (leftNanos > 0) {
      node.arm(Timeout.ELECTION, leftNanos);
      return this;
    }
    return become(Dismissed.withLostLog(subsystems), subsystems.staleDisk.reason());
  }

  /** Resets the election timer, so that the candidate has time to win. */
  @Override
  Role onVoteGranted(NodeId candidate) {
    timer.reset();
    return this;
  }

  void onConnectionClosed(NodeId peer) {
    if (peer.equals(leader())) {
      timer.leaderMayBeDead(peer);
    }
  }

  /**
   * Starts an election for a leadership transfer (thesis 3.10). The request is accepted only if the
   * leader's latest message names the same transfer. A request that arrives after the transfer was
   * aborted is therefore ignored.
   */
  Role onTimeoutNow(NodeId from, TimeoutNow now) {
    boolean live =
        from.equals(node.contact().leaderOf(now.term()))
            && node.contact().isLiftedFor(now.transferId(), now.term() + 1, node.monotonicNanos())
            && now.last().equals(state().log().last())
            && subsystems.ownMembership.mayStand();
    return live
        ? become(
            new Candidate(subsystems, now.transferId(), now.leasesNanos()),
            from + " hands its leadership over")
        : this;
  }

  // --- extensions: committing before the leader, and sleep

  Role onFlushNotice(FlushNotice notice) {
    commit.onFlushNotice(notice);
    return this;
  }

  @Override
  Role onDurable() {
    commit.commitByNotice();
    return this;
  }

  void onSleep(NodeId from, Sleep order) {
    if (from.equals(leader()) && !sleep.isOvertaken(order)) {
      doPeriodicWork();
      sleep.onSleep(from, order);
    }
  }

  @Override
  void onWoken() {
    sleep.wake();
  }

  // --- client requests

  @Override
  void onRequests(List<ClientRequest> requests) {
    super.onRequests(node.isWitness() ? Forwarding.refuseAsWitness(requests, leader()) : requests);
    NodeId leader = leader();
    if (leader != null) {
      replies.reportNewReaders(leader);
    }
  }

  @Override
  void onCommands(List<ClientRequest> requests) {
    NodeId leader = leader();
    if (leader == null) {
      super.onCommands(requests);
    } else {
      subsystems.forwarding.forward(requests, leader);
    }
  }

  /**
   * Handles the reply to forwarded requests. A refusal is final if it comes from the current leader
   * and says that the leader has no quorum. Other refused requests are retried with the next
   * leader.
   */
  void onForwardReply(ForwardReply reply) {
    boolean ofThisTerm = reply.term() >= state().term();
    List<ClientRequest> refused =
        subsystems.forwarding.answered(
            reply, refusal -> ofThisTerm && refusal instanceof Outcome.NoLeader);
    if (!ofThisTerm && leader() != null) {
      proposeAgain(refused);
    } else if (!refused.isEmpty()) {
      subsystems.held.begin();
      subsystems.held.hold(refused);
    }
  }

  @Override
  void onFreshReads(List<ReadRequest> fresh) {
    NodeId leader = leader();
    if (leader == null) {
      super.onFreshReads(fresh);
    } else {
      reads.take(fresh, leader);
    }
  }

  /**
   * The index in the leader's reply is committed. This member therefore commits up to it at once if
   * its log matches that far, so that the read need not wait for a heartbeat.
   */
  void onReadIndexReply(NodeId from, ReadIndexReply reply) {
    if (reply.index() <= node.contact().matchedIndex()) {
      applying.commitTo(reply.index());
    }
    reads.answered(from, reply);
  }

  void onLeaderResigned(long term) {
    timer.leaderResigned(term);
  }

  boolean asksLeaderFor(ClientRequest read) {
    return reads.has(read);
  }
}
