package io.pekkoraft.role;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.ClientRequest;
import io.pekkoraft.message.Header;
import io.pekkoraft.message.MembershipRequest;
import io.pekkoraft.message.NodeCommand;
import io.pekkoraft.message.NodeCommand.HoldWrites;
import io.pekkoraft.message.NodeCommand.Timeout;
import io.pekkoraft.message.PeerMessage.AppendEntries;
import io.pekkoraft.message.PeerMessage.AppendReply;
import io.pekkoraft.message.PeerMessage.Heartbeat;
import io.pekkoraft.message.PeerMessage.HeartbeatReply;
import io.pekkoraft.message.PeerMessage.InstallSnapshot;
import io.pekkoraft.message.PeerMessage.InstallSnapshotReply;
import io.pekkoraft.message.PeerMessage.ReadIndexRequest;
import io.pekkoraft.message.PeerMessage.VoteRequest;
import io.pekkoraft.message.ReadRequest;
import io.pekkoraft.role.leadership.ProcessWatch;
import io.pekkoraft.role.leadership.PublishedLeadership;
import io.pekkoraft.role.leadership.QuorumWatch;
import io.pekkoraft.role.replication.CommitNotices;
import io.pekkoraft.role.replication.Replication;
import io.pekkoraft.rules.CommitRule;
import io.pekkoraft.state.RaftEvent;
import io.pekkoraft.state.RaftLog;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.annotation.InternalApi;

/**
 * The member that appends commands, replicates them, and commits the entries that a majority has on
 * disk (Raft 5.3, 5.4).
 *
 * <p>Entered from {@link Candidate}. Becomes {@link Follower} when it learns of a newer term, for
 * example after a leadership transfer, or when a majority stops responding (thesis 6.2).
 */
@InternalApi
public final class Leader extends Role {
  private static final byte[] EMPTY_PAYLOAD = {};

  final LeaderParts parts;
  private final LeaderDuties duties;
  private final LeaderSleep sleep;
  private final Replication replication;
  private final QuorumWatch quorum;
  private final PublishedLeadership leadership;
  private final CommitNotices notices;
  private long uncommittedBytes;

  /**
   * @param byTransfer whether a leadership transfer triggered the election
   * @param earlierLeasesNanos how long leases that depend on earlier leaders may remain valid
   */
  Leader(Subsystems subsystems, boolean byTransfer, long earlierLeasesNanos) {
    super(subsystems);
    subsystems.autopilot.leads(byTransfer ? node.contact().leaderOf(state().term() - 1) : null);
    this.parts =
        new LeaderParts(
            subsystems, byTransfer, earlierLeasesNanos, this::appendOwn, this::onRequests);
    this.duties = new LeaderDuties(subsystems, parts, this::onCommands);
    this.sleep = new LeaderSleep(subsystems, parts, duties);
    this.replication = parts.replication;
    this.quorum = parts.quorum;
    this.leadership = parts.leadership;
    this.notices = new CommitNotices(node, replication);
  }

  @Override
  public RaftStatus.Role kind() {
    return RaftStatus.Role.LEADER;
  }

  @Override
  public NodeId leader() {
    return node.self();
  }

  @Override
  String reason() {
    return quorum.isHeard() ? "" : quorum.silence();
  }

  // --- upon election

  /**
   * Appends a no-op entry at once, because entries of earlier terms can be committed only together
   * with an entry of the current term (Raft 5.4.2). In an empty log, the entry that names the epoch
   * takes its place.
   */
  @Override
  Role enter() {
    RaftLog log = state().log();
    uncommittedBytes = log.payloadBytes(state().commitIndex(), log.lastIndex());
    node.cancel(Timeout.ELECTION);
    subsystems.rounds.leaderKnown();
    subsystems.absences.leaderKnown();
    subsystems.stickiness.leads();
    subsystems.duplicates.leads(true);
    subsystems.applying.beforeRollback(leadership::suspendForRollback);
    node.observer().leaderKnown(node.self(), state().term());
    byte[] epoch = parts.epoch.openingEntry();
    if (epoch == null || log.lastIndex() > 0) {
      appendOwn(LogEntry.Kind.NO_OP, EMPTY_PAYLOAD);
    }
    if (epoch != null) {
      appendOwn(LogEntry.Kind.SESSION, epoch);
    }
    node.arm(Timeout.HEARTBEAT, node.settings().heartbeatInterval().toNanos());
    if (awaitsVersion() || parts.timeOfDay.isAwaited()) {
      replication.sendHeartbeats(); // only their replies report the members' versions and clocks
    }
    parts.transfer.elected();
    return this;
  }

  /**
   * Returns whether this leader of a new group is holding back the first commands until a newer
   * state machine version is active.
   */
  public boolean awaitsVersion() {
    return parts.first.mustWait();
  }

  // --- appending commands

  /**
   * Handles commands from local clients, from other members' clients, and from the leader itself.
   */
  @Override
  void onCommands(List<ClientRequest> arrived) {
    List<ClientRequest> requests = parts.first.pass(arrived);
    if (requests.isEmpty() || parts.holds.holds(requests) || parts.transfer.holds(requests)) {
      return;
    }
    if (!quorum.isHeard()) {
      refuse(requests, new Outcome.NoLeader(quorum.silence()));
      return;
    }
    List<LogEntry> entries = new ArrayList<>(requests.size());
    boolean changesMembers = false;
    for (ClientRequest request : requests) {
      MembershipRequest change = request.asMembershipChange();
      if (change != null) {
        parts.membership.asked(change);
        changesMembers = true;
      } else if (parts.admission.admits(request, uncommittedBytes, entries)
          && parts.logTime.admits(request)
          && parts.timeOfDay.admits(request)) {
        long index = addEntry(entries, request.kind(), parts.logTime.payload(request));
        subsystems.requests.appended(index, request);
        parts.timed.appended(index, request);
        parts.traced.appended(state().term(), index, request);
      }
    }
    if (!entries.isEmpty()) {
      append(entries);
    }
    if (changesMembers) {
      parts.membership.proceed();
    }
  }

  /**
   * Begins or ends a pause in appending commands, and returns the index of the last entry in the
   * log.
   */
  long onHoldWrites(HoldWrites hold) {
    if (hold.begins()) {
      parts.holds.begin(hold.id());
    } else {
      onCommands(parts.holds.end(hold.id()));
    }
    return state().log().lastIndex();
  }

  private void appendOwn(LogEntry.Kind kind, byte[] payload) {
    List<LogEntry> entries = new ArrayList<>(1);
    addEntry(entries, kind, payload);
    append(entries);
  }

  /** Adds the next entry to those that are about to be appended, and returns its index. */
  private long addEntry(List<LogEntry> entries, LogEntry.Kind kind, byte[] payload) {
    RaftLog log = state().log();
    long hash = entries.isEmpty() ? log.lastHash() : entries.get(entries.size() - 1).hash();
    long index = log.lastIndex() + entries.size() + 1;
    entries.add(LogEntry.following(hash, index, state().term(), kind, payload));
    uncommittedBytes += payload.length;
    return index;
  }

  /**
   * Appends the entries, and sends them to the followers in parallel with the local disk write
   * (thesis 10.2.1). A configuration entry is appended alone, and takes effect at once (Raft 6).
   */
  private void append(List<LogEntry> entries) {
    node.record(new RaftEvent.EntriesAppended(entries));
    if (entries.get(0).kind() == LogEntry.Kind.CONFIGURATION) {
      replication.membersChanged();
    }
    replication.sendEntries();
  }

  long uncommittedBytes() {
    return uncommittedBytes;
  }

  // --- replicating

  Role onAppendReply(NodeId from, AppendReply reply) {
    quorum.answered(from);
    leadership.promised(from, reply.sentNanos(), reply.holdOffNanos());
    replication.onAppendReply(from, reply);
    return commit();
  }

  Role onHeartbeatReply(Header header, HeartbeatReply reply) {
    NodeId from = header.from();
    quorum.answered(from);
    leadership.promised(from, reply.sentNanos(), reply.holdOffNanos());
    replication.onHeartbeatReply(from, reply);
    commit();
    replication.flushNotices().onHeartbeatReply(from, reply);
    parts.reads.proceed();
    leadership.prove();
    parts.timeOfDay.heard(header, reply.sentNanos());
    duties.prepareTerm();
    return this;
  }

  Role onInstallSnapshotReply(NodeId from, InstallSnapshotReply reply) {
    quorum.answered(from);
    replication.onInstallReply(from, reply);
    return commit();
  }

  @Override
  Role onDurable() {
    replication.sendToWitnesses();
    commit();
    replication.flushNotices().send();
    return this;
  }

  @Override
  void onPeerRestarted(NodeId peer) {
    replication.onRestarted(peer);
    parts.liveness.restarted(peer);
    subsystems.autopilot.restarted(peer);
  }

  // --- committing

  private Role commit() {
    long before = state().commitIndex();
    long now =
        Math.max(
            CommitRule.decide(state(), replication::durableMatch),
            subsystems.applying.committedByState());
    uncommittedBytes -= state().log().payloadBytes(before, now);
    parts.traced.proceed(node.durableIndex(), now);
    subsystems.applying.commitTo(now);
    if (now > before) {
      notices.commitAdvanced();
    }
    notices.tellReaders();
    parts.timed.proceed();
    parts.transfer.proceed();
    parts.membership.proceed();
    parts.reads.proceed();
    return this;
  }

  /**
   * A state machine with its own database (its store) may be ahead of this member's applied index,
   * and reports how far. The leader then commits those entries. That is safe because a store
   * contains only committed entries.
   */
  void onApplied(NodeCommand.Applied applied) {
    if (applied.heldIndex() > 0) {
      subsystems.applying.requireLogOfStore();
      commit();
    }
    duties.applied(applied);
  }

  // --- reads (thesis 6.4)

  @Override
  void onFreshReads(List<ReadRequest> reads) {
    if (quorum.isHeard()) {
      parts.reads.take(reads);
    } else {
      refuse(reads, new Outcome.NoLeader(quorum.silence()));
    }
  }

  /** Returns false if this leader cannot answer because it has no contact with a majority. */
  boolean takesReadIndexRequest(NodeId from, ReadIndexRequest request) {
    if (!quorum.isHeard()) {
      return false;
    }
    parts.reads.take(from, request);
    return true;
  }

  @Override
  void proveFreshness() {
    parts.reads.proveFreshness();
  }

  // --- heartbeats, and stepping down

  @Override
  Role onTimeout(Timeout timeout) {
    if (timeout == Timeout.TRANSFER) {
      parts.transfer.proceed();
    }
    if (timeout == Timeout.COMMIT_NOTICE) {
      notices.onTimeout();
    }
    if (timeout != Timeout.HEARTBEAT) {
      return this;
    }
    quorum.beat(replication.quorumSentNanos(node.monotonicNanos()));
    proveFreshness();
    if (quorum.isLost()) {
      return stepDown("no majority has answered for " + quorum.quietNanos() / 1_000_000 + " ms");
    }
    if (parts.transfer.mustStepDown()) {
      return stepDown(subsystems.stalls.trouble());
    }
    if (parts.membership.mustStepDown()) {
      return stepDown("this member is no longer a voter");
    }
    subsystems.absences.leads(replication.followers(), quorum);
    long sleepNanos = sleep.tryToSleep();
    if (sleepNanos > 0) {
      node.arm(Timeout.HEARTBEAT, sleepNanos);
      return this;
    }
    duties.beat();
    node.arm(Timeout.HEARTBEAT, node.settings().heartbeatInterval().toNanos());
    return this;
  }

  @Override
  void onWoken() {
    sleep.wake();
    node.arm(Timeout.HEARTBEAT, node.settings().heartbeatInterval().toNanos());
  }

  /**
   * Handles a follower's complaint that this leader's messages are late. The leader steps down
   * unless its lease is valid, because a valid lease shows that its links are fast enough again.
   */
  Role onAskedToResign(NodeId by) {
    return leadership.holds()
        ? this
        : stepDown(
            "its messages are late, and " + by + " reaches a majority sooner; check its network");
  }

  private Role stepDown(String reason) {
    return become(new Follower(subsystems), reason);
  }

  @Override
  void leave() {
    leadership.end();
    ProcessWatch.resign(node);
    subsystems.duplicates.leads(false);
    subsystems.applying.beforeRollback(null);
    node.cancel(Timeout.HEARTBEAT);
    notices.cancel();
    parts.transfer.leave();
    parts.membership.leave();
    subsystems.autopilot.leave();
    subsystems.compaction.followerCatchesUp(false);
    // The followers heard this leader recently, so they may refuse other candidates for some time
    // yet (leader stickiness). Record when they heard it, so that this member refuses those
    // candidates too.
    node.contact()
        .led(
            node.self(),
            state().term(),
            quorumSentNanos(),
            parts.clock.transferId(),
            node.settings().electionTimeoutNanos());
    String reason = "this node stopped leading in term " + state().term();
    subsystems.applying.releaseHeldBack();
    subsystems.requests.leadershipLost(reason);
    Outcome.NoLeader refusal = new Outcome.NoLeader(reason);
    awaitLeader(parts.holds.endAll(), refusal);
    awaitLeader(parts.first.release(), refusal);
    awaitLeader(parts.reads.leave(), refusal);
  }

  /**
   * Returns the send time of the latest message that a majority acknowledged, or the time at which
   * this leader was elected if that is later.
   */
  private long quorumSentNanos() {
    long acknowledged = replication.quorumSentNanos(node.monotonicNanos());
    return acknowledged - quorum.electedNanos() > 0 ? acknowledged : quorum.electedNanos();
  }

  // --- other candidates and leaders

  /**
   * A leader refuses all votes until it steps down (thesis 4.2.3), even if it has heard no follower
   * recently. After a pause of its process, the followers' replies may simply be queued behind the
   * vote request.
   */
  @Override
  boolean permitsVoteFor(NodeId asker, long nowNanos) {
    return false;
  }

  /** The leader votes for its chosen successor, even though it still has a quorum. */
  @Override
  boolean isLiveTransfer(NodeId from, VoteRequest request, long nowNanos) {
    return parts.transfer.matches(from, request.transferId(), request.term());
  }

  @Override
  Role onAppendEntries(Header header, AppendEntries append) {
    return secondLeader(header.from());
  }

  @Override
  Role onHeartbeat(Header header, Heartbeat heartbeat) {
    return secondLeader(header.from());
  }

  @Override
  Role onInstallSnapshot(Header header, InstallSnapshot install) {
    return secondLeader(header.from());
  }

  /** A term has one leader at most (Raft 5.2). */
  private Role secondLeader(NodeId other) {
    return alarm(
        other + " leads term " + state().term() + " too, but a term can have only one leader");
  }
}
