package io.pekkoraft.role;

import io.pekkoraft.api.MemberProgress;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.layout.ConfigurationEntry;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.log.Member;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.ClientRequest;
import io.pekkoraft.message.NodeCommand;
import io.pekkoraft.message.NodeCommand.Timeout;
import io.pekkoraft.message.PeerMessage.AppendEntries;
import io.pekkoraft.message.PeerMessage.AppendReply;
import io.pekkoraft.message.PeerMessage.Heartbeat;
import io.pekkoraft.message.PeerMessage.HeartbeatReply;
import io.pekkoraft.message.PeerMessage.InstallSnapshot;
import io.pekkoraft.message.PeerMessage.InstallSnapshotReply;
import io.pekkoraft.message.PeerMessage.ReadIndexRequest;
import io.pekkoraft.message.PeerMessage.VoteRequest;
import io.pekkoraft.role.context.NodeContext;
import io.pekkoraft.role.leadership.LeadershipTransfer;
import io.pekkoraft.role.leadership.PublishedLeadership;
import io.pekkoraft.role.leadership.QuorumWatch;
import io.pekkoraft.role.leadership.StateFromLearners;
import io.pekkoraft.role.membership.EpochNaming;
import io.pekkoraft.role.membership.MembershipChange;
import io.pekkoraft.role.membership.PeerLiveness;
import io.pekkoraft.role.membership.TrialWrite;
import io.pekkoraft.role.membership.VersionUpgrade;
import io.pekkoraft.role.read.LeaderReads;
import io.pekkoraft.role.replication.CommandAdmission;
import io.pekkoraft.role.replication.LeaderClock;
import io.pekkoraft.role.replication.LogClock;
import io.pekkoraft.role.replication.Replication;
import io.pekkoraft.role.replication.TimedCommand;
import io.pekkoraft.role.replication.TracedCommands;
import io.pekkoraft.rules.CommitRule;
import io.pekkoraft.state.RaftEvent;
import io.pekkoraft.state.RaftLog;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Takes commands, replicates them, commits what a majority has on disk (Raft 5.3, 5.4), and gives
 * up when it no longer hears a majority (thesis 6.2).
 *
 * <p>From {@link Candidate}. Next: {@link Follower} when a newer term is heard, as after a
 * leadership transfer, or the quorum is lost.
 */
public final class Leader extends Role {
  private static final byte[] NOTHING = {};

  private final Replication replication;
  private final LeaderClock clock;
  private final PublishedLeadership leadership;
  private final LeadershipTransfer transfer;
  private final PeerLiveness attendance;
  private final MembershipChange membership;
  private final CommandAdmission admission;
  private final LeaderReads reads;
  private final StateFromLearners fromLearners;
  private final QuorumWatch quorum;
  private final long electedNanos;
  private final LogClock logTime;
  private final TimedCommand timed;
  private final TracedCommands traced = new TracedCommands();
  private final VersionUpgrade version;
  private final EpochNaming epoch;
  private long uncommittedBytes;

  /** The newest entry with an effect that waits; 0 if none does. */
  private long effectIndex;

  /**
   * @param byTransfer elected by a leadership transfer
   * @param earlierLeasesNanos how long leases may last that rest on leaders before
   */
  Leader(NodeContext node, boolean byTransfer, long earlierLeasesNanos) {
    super(node);
    this.electedNanos = node.monotonicNanos();
    node.autopilot().leads(byTransfer ? node.contact().leaderOf(state().term() - 1) : null);
    this.quorum = new QuorumWatch(node);
    this.clock = new LeaderClock(node);
    this.replication = new Replication(node, clock, state().log().lastIndex() + 1);
    this.leadership = new PublishedLeadership(node, clock, byTransfer, earlierLeasesNanos);
    this.transfer = new LeadershipTransfer(node, clock, replication, leadership, this::goOn);
    this.attendance = new PeerLiveness(node, replication, quorum);
    this.version = new VersionUpgrade(node, replication, attendance);
    this.epoch = new EpochNaming(node, replication, attendance);
    TrialWrite trial = new TrialWrite(node, replication, this::appendEmpty);
    this.membership =
        new MembershipChange(node, replication, attendance, transfer, version, trial, this::append);
    this.admission = new CommandAdmission(node, replication);
    this.reads = new LeaderReads(node, replication, leadership);
    this.fromLearners = new StateFromLearners(node, replication, leadership);
    this.timed = new TimedCommand(node, replication);
    this.logTime = new LogClock(node::monotonicNanos, state().log().lastIndex() + 1);
  }

  @Override
  public RaftStatus.Role kind() {
    return RaftStatus.Role.LEADER;
  }

  /**
   * A new leader commits nothing of earlier terms before an entry of its own (Raft 5.4.2): so it
   * appends one at once.
   */
  @Override
  Role enter() {
    RaftLog log = state().log();
    uncommittedBytes = log.payloadBytes(state().commitIndex(), log.lastIndex());
    node.cancel(Timeout.ELECTION);
    node.holdOff().leads();
    node.namesakes().leads(true);
    node.applying().readUnder(leadership);
    node.observer().leaderKnown(node.self(), state().term());
    appendEmpty();
    node.arm(Timeout.HEARTBEAT, node.settings().heartbeatInterval().toNanos());
    transfer.elected();
    return this;
  }

  @Override
  void leave() {
    leadership.end();
    node.namesakes().leads(false);
    node.applying().readUnder(null);
    node.cancel(Timeout.HEARTBEAT);
    transfer.leave();
    membership.leave();
    node.autopilot().leave();
    node.snapshots().followerCatchesUp(false);
    // Others may hold off because of this leader's last words; so does its own vote.
    node.contact()
        .led(
            node.self(),
            state().term(),
            quorumSentNanos(node.monotonicNanos()),
            clock.transferId(),
            node.settings().electionTimeoutNanos());
    String reason = "this node stopped leading in term " + state().term();
    node.requests().leadershipLost(reason);
    awaitLeader(reads.leave(), reason);
  }

  // --- the lease that others may see

  @Override
  public Role onApplied(NodeCommand.Applied applied) {
    super.onApplied(applied);
    if (applied.heldIndex() > 0) {
      node.applying().requireLogOfStore();
      commit();
    }
    timed.proceed();
    logTime.applied(applied);
    boolean isPresent = logTime.isKnown() && !node.applying().isPast(applied.index());
    if (isPresent) {
      version.applied(applied);
      epoch.applied(applied);
    }
    long before = effectIndex;
    effectIndex = isPresent ? applied.effectIndex() : 0;
    if (effectIndex > before) {
      carryOutEffects();
    }
    leadership.prove();
    return this;
  }

  private void carryOutEffects() {
    if (!node.applying().isPast(node.applying().handedIndex()) && epoch.releasesEffects()) {
      node.carryOutEffects();
    }
  }

  // --- handing the leadership over (thesis 3.10)

  @Override
  public Role onTransferLeadership(NodeCommand.TransferLeadership asked) {
    transfer.asked(asked, reason());
    return this;
  }

  /** The old leader's vote goes to the one it has chosen, though it has its quorum. */
  @Override
  boolean isLiveTransfer(VoteRequest request, long nowNanos) {
    return transfer.made(node.sender(), request.transferId(), request.term());
  }

  // --- the quorum

  /**
   * When that was sent which a majority acknowledged; being elected counts as the first
   * acknowledgement. This member's own vote is held off from then on, like those of the others.
   */
  private long quorumSentNanos(long nowNanos) {
    long acknowledged = replication.quorumSentNanos(nowNanos);
    return acknowledged - electedNanos > 0 ? acknowledged : electedNanos;
  }

  @Override
  public Role onTimeout(Timeout timeout) {
    if (timeout == Timeout.TRANSFER) {
      transfer.proceed();
    }
    if (timeout != Timeout.HEARTBEAT) {
      return this;
    }
    quorum.beat();
    proveFreshness();
    long quietNanos = quorum.quietNanos();
    if (quietNanos >= node.settings().electionTimeoutNanos()) {
      return become(
          new Follower(node), "no majority has answered for " + quietNanos / 1_000_000 + " ms");
    }
    if (transfer.mustStepDown()) {
      return become(new Follower(node), node.health().trouble());
    }
    if (membership.mustStepDown()) {
      return become(new Follower(node), "this member votes no more");
    }
    node.holdOff().leads();
    node.requests().forwards().forgetDone();
    node.reads().forgetDone();
    reads.forgetDone();
    replication.lookWhoCatchesUp();
    node.snapshots().takeIfFull();
    replication.sendHeartbeats();
    transfer.beat();
    if (!transfer.isUnderWay()) {
      fromLearners.beat();
    }
    attendance.beat();
    if (node.monotonicNanos() - electedNanos >= 2 * node.settings().electionTimeoutNanos()) {
      node.namesakes().decide();
    }
    membership.proceed();
    if (reason().isEmpty() && !transfer.isUnderWay()) {
      node.autopilot().beat(attendance, membership::begin, next -> transfer.begin(next::equals));
    }
    leadership.prove();
    if (effectIndex > 0) {
      carryOutEffects();
    }
    take(logTime.tick());
    take(version.raise());
    take(epoch.name());
    node.arm(Timeout.HEARTBEAT, node.settings().heartbeatInterval().toNanos());
    return this;
  }

  /**
   * A leader is itself the leader that is heard (thesis 4.2.3), until it gives up: after a pause of
   * its own, the answers of its quorum may wait behind the request.
   */
  @Override
  boolean permitsVoteFor(NodeId asker, long nowNanos) {
    return false;
  }

  // --- answers

  @Override
  public Role onHeartbeatReply(HeartbeatReply reply) {
    quorum.answered();
    leadership.promised(reply.sentNanos(), reply.holdOffNanos());
    replication.onHeartbeatReply(reply);
    commit();
    leadership.prove();
    return this;
  }

  @Override
  public Role onAppendReply(AppendReply reply) {
    quorum.answered();
    leadership.promised(reply.sentNanos(), reply.holdOffNanos());
    replication.onAppendReply(reply);
    return commit();
  }

  @Override
  public Role onInstallSnapshotReply(InstallSnapshotReply reply) {
    quorum.answered();
    replication.onInstallReply(reply);
    return commit();
  }

  @Override
  public Role onSnapshotPartRead(NodeCommand.SnapshotPartRead read) {
    replication.onPartRead(read);
    return super.onSnapshotPartRead(read);
  }

  @Override
  public Role onSnapshotPartStored(NodeCommand.SnapshotPartStored stored) {
    super.onSnapshotPartStored(stored);
    if (stored.complete()) {
      fromLearners.fetched(stored.snapshot());
    }
    return this;
  }

  @Override
  public Role onLogRead(NodeCommand.LogRead read) {
    replication.onLogRead(read);
    return super.onLogRead(read);
  }

  @Override
  Role onPeerRestarted(NodeId peer) {
    replication.onRestarted(peer);
    attendance.restarted(peer);
    node.autopilot().restarted(peer);
    return this;
  }

  @Override
  Role onDurable() {
    replication.sendToWitnesses();
    return commit();
  }

  private Role commit() {
    long before = state().commitIndex();
    long now =
        Math.max(
            CommitRule.decide(state(), replication::durableMatch),
            node.applying().committedByState());
    uncommittedBytes -= state().log().payloadBytes(before, now);
    traced.proceed(node.durableIndex(), now);
    node.commitTo(now);
    timed.proceed();
    transfer.proceed();
    membership.proceed();
    reads.proceed();
    return this;
  }

  /** In force at once (Raft 6). */
  private void append(Configuration members) {
    byte[] payload = ConfigurationEntry.toPayload(members);
    uncommittedBytes += payload.length;
    recordEntry(LogEntry.Kind.CONFIGURATION, payload);
    replication.membersChanged();
    replication.sendEntries();
  }

  private void appendEmpty() {
    recordEntry(LogEntry.Kind.NO_OP, NOTHING);
    replication.sendEntries();
  }

  private void recordEntry(LogEntry.Kind kind, byte[] payload) {
    RaftLog log = state().log();
    LogEntry entry =
        LogEntry.following(log.lastHash(), log.lastIndex() + 1, state().term(), kind, payload);
    node.record(new RaftEvent.EntriesAppended(List.of(entry)));
  }

  // --- clients

  @Override
  Role onCommands(List<ClientRequest> commands) {
    take(commands);
    return this;
  }

  @Override
  void onFreshReads(List<ClientRequest> fresh) {
    String reason = reason();
    if (reason.isEmpty()) {
      reads.take(fresh);
    } else {
      refuse(fresh, new Outcome.NoLeader(reason));
    }
  }

  @Override
  void proveFreshness() {
    reads.proveFreshness();
  }

  @Override
  public Role onReadIndexRequest(ReadIndexRequest request) {
    if (reason().isEmpty()) {
      reads.take(request);
      return this;
    }
    return super.onReadIndexRequest(request);
  }

  /** What has waited while the leadership was to be handed over. */
  private void goOn(List<ClientRequest> requests) {
    var unused = onRequests(requests);
  }

  private void take(@Nullable ClientRequest own) {
    if (own != null) {
      take(List.of(own));
    }
  }

  private void take(List<ClientRequest> requests) {
    if (requests.isEmpty() || transfer.holds(requests)) {
      return;
    }
    String reason = reason();
    if (!reason.isEmpty()) {
      refuse(requests, new Outcome.NoLeader(reason));
      return;
    }
    List<LogEntry> entries = new ArrayList<>(requests.size());
    long hash = state().log().lastHash();
    long index = state().log().lastIndex();
    boolean othersWanted = false;
    for (ClientRequest request : requests) {
      if (request.kind() == LogEntry.Kind.CONFIGURATION) {
        membership.asked(request);
        othersWanted = true;
      } else if (admission.admits(request, uncommittedBytes, entries) && logTime.admits(request)) {
        index++;
        LogEntry entry =
            LogEntry.following(
                hash, index, state().term(), request.kind(), logTime.payload(request));
        hash = entry.hash();
        uncommittedBytes += entry.payload().length;
        entries.add(entry);
        node.requests().appended(index, request);
        timed.appended(index, request);
        traced.appended(state().term(), index, request);
      }
    }
    if (!entries.isEmpty()) {
      node.record(new RaftEvent.EntriesAppended(entries));
      replication.sendEntries();
    }
    if (othersWanted) {
      membership.proceed();
    }
  }

  @Override
  Role onForwarded(List<ClientRequest> requests) {
    take(requests);
    return this;
  }

  @Override
  long uncommittedBytes() {
    return uncommittedBytes;
  }

  @Override
  String awaited(ClientRequest request) {
    long index = node.requests().indexOf(request);
    if (index > 0) {
      Configuration members = state().configuration();
      List<NodeId> lack =
          members.members().stream()
              .map(Member::id)
              .filter(id -> members.isVoter(id) && replication.durableMatch(id) < index)
              .toList();
      return "a majority to have entry " + index + " on disk; not known to have it: " + lack;
    }
    if (membership.isAsked(request)) {
      return "the members to change";
    }
    return reads.has(request)
        ? "a majority to confirm that this member leads"
        : super.awaited(request);
  }

  // --- another leader in the same term cannot be (Raft 5.2)

  @Override
  public Role onHeartbeat(Heartbeat heartbeat) {
    return secondLeader();
  }

  @Override
  public Role onAppendEntries(AppendEntries append) {
    return secondLeader();
  }

  @Override
  public Role onInstallSnapshot(InstallSnapshot install) {
    return secondLeader();
  }

  private Role secondLeader() {
    return alarm(node.sender() + " leads term " + state().term() + " too: one of the two must not");
  }

  @Override
  public NodeId leader() {
    return node.self();
  }

  @Override
  List<MemberProgress> progress() {
    return membership.progress();
  }

  @Override
  String reason() {
    long quietNanos = quorum.quietNanos();
    return quietNanos < node.settings().leaseNanos()
        ? ""
        : "this leader has not heard a majority for " + quietNanos / 1_000_000 + " ms";
  }
}
