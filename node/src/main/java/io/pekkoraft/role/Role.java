package io.pekkoraft.role;

import io.pekkoraft.api.Explanation.Queue;
import io.pekkoraft.api.MemberProgress;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.api.TransferOutcome;
import io.pekkoraft.callback.UserCode;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.machine.SnapshotLaterException;
import io.pekkoraft.message.ClientRequest;
import io.pekkoraft.message.FetchSnapshot;
import io.pekkoraft.message.NodeCommand;
import io.pekkoraft.message.PeerMessage;
import io.pekkoraft.message.PeerMessage.AboutNamesakes;
import io.pekkoraft.message.PeerMessage.AboutSnapshots;
import io.pekkoraft.message.PeerMessage.Acknowledged;
import io.pekkoraft.message.PeerMessage.Answered;
import io.pekkoraft.message.PeerMessage.AppendEntries;
import io.pekkoraft.message.PeerMessage.AppendReply;
import io.pekkoraft.message.PeerMessage.ForwardProposal;
import io.pekkoraft.message.PeerMessage.ForwardReply;
import io.pekkoraft.message.PeerMessage.Heartbeat;
import io.pekkoraft.message.PeerMessage.HeartbeatReply;
import io.pekkoraft.message.PeerMessage.InstallSnapshot;
import io.pekkoraft.message.PeerMessage.InstallSnapshotReply;
import io.pekkoraft.message.PeerMessage.Introduction;
import io.pekkoraft.message.PeerMessage.OtherLife;
import io.pekkoraft.message.PeerMessage.PreVoteReply;
import io.pekkoraft.message.PeerMessage.PreVoteRequest;
import io.pekkoraft.message.PeerMessage.ReadIndexReply;
import io.pekkoraft.message.PeerMessage.ReadIndexRequest;
import io.pekkoraft.message.PeerMessage.Removed;
import io.pekkoraft.message.PeerMessage.TimeoutNow;
import io.pekkoraft.message.PeerMessage.VoteReply;
import io.pekkoraft.message.PeerMessage.VoteRequest;
import io.pekkoraft.message.SnapshotPart;
import io.pekkoraft.message.SnapshotWanted;
import io.pekkoraft.message.VoteVerdict;
import io.pekkoraft.role.context.NodeContext;
import io.pekkoraft.role.read.Freshness;
import io.pekkoraft.rules.TermRule;
import io.pekkoraft.rules.VoteRule;
import io.pekkoraft.state.NodeState;
import io.pekkoraft.state.RaftEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.ExtensibleBehavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.Signal;
import org.apache.pekko.actor.typed.TypedActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.jspecify.annotations.Nullable;

/**
 * What all servers do (Raft, Figure 2, "Rules for Servers, All Servers"), and the one order of
 * checks at the door: identity, then the hold-off rule, then the term. A role is a typed behaviour
 * that never touches the actor context it is handed.
 *
 * <p>Each handler returns the role that takes the next message: mostly itself; another one by
 * {@link #become}.
 */
public abstract class Role extends ExtensibleBehavior<NodeCommand>
    implements NodeCommand.Visitor<Role>, PeerMessage.Visitor<Role> {
  final NodeContext node;

  Role(NodeContext node) {
    this.node = node;
  }

  public abstract RaftStatus.Role kind();

  /**
   * Called once, when this role begins. Returns the role that begins in its place, mostly itself.
   */
  abstract Role enter();

  /** Called once, when this role ends. */
  void leave() {}

  @Override
  public final Behavior<NodeCommand> receive(
      TypedActorContext<NodeCommand> context, NodeCommand command) {
    Role next;
    try {
      Configuration committed = state().committedConfiguration();
      next = command.accept(this).proposeAgain();
      if (!state().committedConfiguration().equals(committed)) {
        node.observer().membersCommitted(state().committedConfiguration());
      }
      node.handlerReturned();
    } catch (RuntimeException e) {
      next = fail("a handler of " + kind() + " threw at " + command.getClass().getSimpleName(), e);
    }
    return next == this ? Behaviors.same() : next;
  }

  /** Requests of which the log has just shown that the leader before never appended them. */
  private Role proposeAgain() {
    List<ClientRequest> again = node.requests().forwards().takeNotDone();
    return again.isEmpty() ? this : onCommands(again);
  }

  /**
   * Of a helper's termination nothing is to be done, yet {@code unhandled} would end this actor
   * too. The end of this actor ends its role.
   */
  @Override
  public final Behavior<NodeCommand> receiveSignal(
      TypedActorContext<NodeCommand> context, Signal signal) {
    if (signal == PostStop.instance()) {
      leave();
      String reason = "this member has stopped";
      node.handOver().failed(reason, new Outcome.NoLeader(reason));
      node.answers().stopWaiting();
    }
    return Behaviors.same();
  }

  /** What this node knows; only to be read, in the node's actor. */
  public final NodeState state() {
    return node.state();
  }

  /** Ends this role and begins another. */
  final Role become(Role next, String reason) {
    leave();
    node.observer().roleChanged(kind(), next.kind(), state().term(), reason);
    return next.enter();
  }

  /** This node takes no part any more; only its status can be asked. */
  final Role fail(String reason, Throwable cause) {
    return become(new Failed(node, reason, cause), reason);
  }

  final Role alarm(String what) {
    node.observer().alarm(what);
    return fail(what, new IllegalStateException(what));
  }

  // --- the door

  @Override
  public final Role onEnvelope(NodeCommand.Envelope envelope) {
    if (!hearsPeers() || !node.admit(envelope)) {
      return this;
    }
    PeerMessage message = envelope.message();
    Role receiver = node.senderRestarted() ? onPeerRestarted(node.sender()) : this;
    if (node.ownDisk().isOlder() && !(message instanceof AboutNamesakes)) {
      return this;
    }
    if (message instanceof VoteRequest request && isHeldOff(request)) {
      return refuseVote(VoteVerdict.HOLD_OFF);
    }
    return switch (TermRule.decide(message, state().term())) {
      case CURRENT, UNRELATED -> message.accept(receiver);
      case NEWER -> message.accept(receiver.adoptTerm(message));
      case OLDER -> receiver.onOlderTerm(message);
      case ABSURD -> {
        node.observer().alarm(TermRule.absurd(message, node.sender()));
        yield receiver;
      }
    };
  }

  /**
   * A new term is taken only after the old role is left. A follower stays one and waits on (Raft
   * 5.2): whoever asks again and again and cannot win would else keep all others from standing.
   */
  private Role adoptTerm(PeerMessage message) {
    boolean follows = this instanceof Follower;
    if (!follows) {
      leave();
    }
    node.record(new RaftEvent.TermAdvanced(message.term()));
    node.observer()
        .roleChanged(
            kind(),
            RaftStatus.Role.FOLLOWER,
            state().term(),
            "heard term " + message.term() + " from " + node.sender());
    return follows ? this : new Follower(node).enter();
  }

  /**
   * Tells a leader or candidate of an older term that its time is over (Raft 5.1); an old answer is
   * nothing.
   */
  private Role onOlderTerm(PeerMessage message) {
    if (message instanceof VoteRequest) {
      return refuseVote(VoteVerdict.OLD_TERM);
    }
    PeerMessage answer = OlderTerm.answer(message, state().term());
    if (answer != null) {
      node.send(node.sender(), answer);
    }
    return this;
  }

  /** False while nothing may be promised: before recovery and after a failure. */
  boolean participates() {
    return true;
  }

  boolean hearsPeers() {
    return participates();
  }

  /** Only who waits for the leader cares. */
  @Override
  public Role onConnectionClosed(NodeCommand.ConnectionClosed closed) {
    return this;
  }

  /** A peer has begun a new life: what was under way to its old one is lost. */
  Role onPeerRestarted(NodeId peer) {
    return this;
  }

  // --- votes

  /** The hold-off rule; a leader asks its quorum instead of its ears. */
  boolean permitsVoteFor(NodeId asker, long nowNanos) {
    return node.contact().permitsVoteFor(asker, nowNanos);
  }

  private boolean isHeldOff(VoteRequest request) {
    if (!isDecided(request) && node.greetUnanswered()) {
      return true;
    }
    long now = node.monotonicNanos();
    return !permitsVoteFor(node.sender(), now) && !isLiveTransfer(request, now);
  }

  /** Whether the vote of that term is on record here: then nobody has to say anything. */
  private boolean isDecided(VoteRequest request) {
    return request.term() == state().term() && state().votedFor() != null;
  }

  /** Whether the request is made by a leadership transfer that is still under way. */
  boolean isLiveTransfer(VoteRequest request, long nowNanos) {
    return node.contact().isLiftedFor(request.transferId(), request.term(), nowNanos);
  }

  @Override
  public final Role onPreVoteRequest(PreVoteRequest request) {
    node.greetUnanswered(); // first, so that it has answered when it asks for the vote itself
    VoteVerdict verdict =
        permitsVoteFor(node.sender(), node.monotonicNanos())
            ? VoteRule.decidePreVote(state(), request.term(), request.last())
            : VoteVerdict.HOLD_OFF;
    node.observer().voteDecided(node.sender(), true, verdict);
    long term = verdict.granted() ? request.term() : state().term();
    node.send(node.sender(), new PreVoteReply(term, request.round(), verdict));
    if (!state().committedConfiguration().has(node.sender(), node.senderIncarnation())) {
      node.send(node.sender(), new Removed(state().term(), state().committed()));
    }
    return this;
  }

  @Override
  public final Role onIntroduction(Introduction introduction) {
    node.introduced(introduction.members());
    return this;
  }

  /** It was judged by the log of another member; this one's may show that it is admitted anew. */
  @Override
  public final Role onRemoved(Removed notice) {
    node.removed(notice.committed());
    boolean yields =
        node.isRemoved()
            && (kind() == RaftStatus.Role.PRE_CANDIDATE || kind() == RaftStatus.Role.CANDIDATE);
    return yields
        ? become(new Follower(node), node.sender() + " says that this member was removed")
        : this;
  }

  /** In any role but a follower's the vote of this term is given already: to oneself. */
  @Override
  public Role onVoteRequest(VoteRequest request) {
    VoteVerdict verdict = VoteRule.decide(state(), node.sender(), request.last());
    if (!verdict.granted()) {
      return refuseVote(verdict);
    }
    node.observer().voteDecided(node.sender(), false, verdict);
    if (state().votedFor() == null) {
      node.record(new RaftEvent.VoteCast(state().term(), node.sender()));
    }
    node.send(node.sender(), new VoteReply(state().term(), VoteVerdict.GRANT));
    boolean leaderUnknown = node.contact().leaderOf(state().term()) == null;
    if (request.transferId() != PeerMessage.NO_TRANSFER && leaderUnknown) {
      node.handOver().begin();
    }
    return onVoteGranted();
  }

  /** A vote was given away. */
  Role onVoteGranted() {
    return this;
  }

  private Role refuseVote(VoteVerdict verdict) {
    node.observer().voteDecided(node.sender(), false, verdict);
    node.send(node.sender(), new VoteReply(state().term(), verdict));
    return this;
  }

  /** Only a follower is handed the leadership over. */
  @Override
  public Role onTimeoutNow(TimeoutNow now) {
    return this;
  }

  /** Only a pre-candidate asked. A refusal's newer term was taken at the door. */
  @Override
  public Role onPreVoteReply(PreVoteReply reply) {
    return this;
  }

  @Override
  public Role onVoteReply(VoteReply reply) {
    return this;
  }

  // --- a leader of this term speaks: whoever waits for an election becomes its follower first

  @Override
  public Role onHeartbeat(Heartbeat heartbeat) {
    return followSender().onHeartbeat(heartbeat);
  }

  @Override
  public Role onAppendEntries(AppendEntries append) {
    return followSender().onAppendEntries(append);
  }

  @Override
  public Role onInstallSnapshot(InstallSnapshot install) {
    return followSender().onInstallSnapshot(install);
  }

  private Role followSender() {
    return become(new Follower(node), "heard the leader " + node.sender());
  }

  // --- answers that only a leader waits for

  @Override
  public Role onHeartbeatReply(HeartbeatReply reply) {
    return this;
  }

  @Override
  public Role onAppendReply(AppendReply reply) {
    return this;
  }

  @Override
  public Role onInstallSnapshotReply(InstallSnapshotReply reply) {
    return this;
  }

  /** Members give each other snapshots in any role; only a follower is sent to fetch one. */
  @Override
  public final Role onSnapshots(AboutSnapshots message) {
    if (message instanceof SnapshotWanted wanted) {
      node.snapshotsGiven().wanted(wanted);
    } else if (message instanceof SnapshotPart part) {
      node.fetch().on(part);
    } else if (message instanceof FetchSnapshot order) {
      onFetchSnapshot(order);
    }
    return this;
  }

  void onFetchSnapshot(FetchSnapshot order) {}

  /** Who learns that its disk is an older copy leads no more, and does not ask to. */
  @Override
  public final Role onAcknowledged(Acknowledged reminder) {
    state().heardCommitted(reminder.committed());
    node.startKnown(reminder.ownStart());
    node.ownDisk().told(reminder);
    boolean yields = node.ownDisk().isOlder() && kind() != RaftStatus.Role.FOLLOWER;
    return yields ? become(new Follower(node), node.ownDisk().reason()) : this;
  }

  /** The sender is answered, and asked the same: it may not have run when this node started. */
  @Override
  public final Role onOtherLife(OtherLife notice) {
    node.remind(node.sender());
    node.greetUnanswered();
    if (node.sender().equals(leader())) {
      node.ownDisk().askedByLeader(node.sender());
    }
    return this;
  }

  /**
   * Who shares its name is counted by nobody: it leads no more, and does not ask to. One of the two
   * has to stop.
   */
  @Override
  public final Role onNamesakes(AboutNamesakes message) {
    node.namesakes().on(message);
    if (node.namesakes().mustStop()) {
      return become(Dismissed.besideAnother(node), "another process of this name stays");
    }
    boolean yields = node.namesakes().isShared() && kind() != RaftStatus.Role.FOLLOWER;
    return yields ? become(new Follower(node), node.namesakes().reason()) : this;
  }

  /** It is not counted; if the member itself runs, it has to stop. */
  @Override
  public final Role onSaidElsewhere(NodeCommand.SaidElsewhere said) {
    if (hearsPeers()) {
      node.saidElsewhere(said);
    }
    return this;
  }

  // --- the node's own helpers

  @Override
  public Role onRecovered(NodeCommand.Recovered recovered) {
    return alarm("the journal was recovered twice");
  }

  @Override
  public final Role onPersisted(NodeCommand.Persisted persisted) {
    if (!participates()) {
      return this;
    }
    node.persisted(persisted.ticket());
    node.snapshots().journalAdvanced();
    return onDurable();
  }

  /** More is durable than before. */
  Role onDurable() {
    return this;
  }

  @Override
  public Role onStorageFailed(NodeCommand.StorageFailed failed) {
    return fail("storage failed: " + failed.cause().getMessage(), failed.cause());
  }

  /** Raft needs no state machine: only what ends the process anyway ends this node. */
  @Override
  public Role onStateMachineFailed(NodeCommand.StateMachineFailed failed) {
    if (UserCode.isFatal(failed.cause())) {
      return fail(
          "the state machine failed at entry " + failed.index() + ": " + failed.cause(),
          failed.cause());
    }
    node.applying().threw(failed.index(), failed.cause());
    return this;
  }

  @Override
  public Role onApplied(NodeCommand.Applied applied) {
    node.snapshots().applied(applied.index());
    node.applying().applied(applied);
    if (!node.isWitness()) { // that has no results
      node.results().applied(applied);
    }
    return this;
  }

  @Override
  public Role onSnapshotTaken(NodeCommand.SnapshotTaken taken) {
    node.snapshots().taken(taken);
    return this;
  }

  /** The log goes on growing meanwhile; a leader that has no room left refuses commands. */
  @Override
  public Role onSnapshotNotTaken(NodeCommand.SnapshotNotTaken notTaken) {
    if (notTaken.cause() instanceof SnapshotLaterException) {
      node.snapshots().postponed();
    } else {
      node.observer().alarm("cannot write a snapshot, the log is kept: " + notTaken.cause());
      node.snapshots().notTaken(String.valueOf(notTaken.cause().getMessage()));
    }
    return this;
  }

  @Override
  public Role onSnapshotPartRead(NodeCommand.SnapshotPartRead read) {
    node.snapshotsGiven().read(read);
    return this;
  }

  @Override
  public Role onLogRead(NodeCommand.LogRead read) {
    if (participates()) {
      node.applying().read(read);
    }
    return this;
  }

  /** Stored, but whoever sent it is no longer followed: it will be sent again. */
  @Override
  public Role onSnapshotPartStored(NodeCommand.SnapshotPartStored stored) {
    node.arrivingParts().stored();
    node.fetch().stored(stored);
    return this;
  }

  // --- clients

  @Override
  public final Role onProposals(NodeCommand.Proposals proposals) {
    return onRequests(proposals.requests());
  }

  /** Commands and reads of this node's clients. */
  Role onRequests(List<ClientRequest> requests) {
    List<ClientRequest> reads = new ArrayList<>();
    List<ClientRequest> commands = new ArrayList<>(requests.size());
    for (ClientRequest request : requests) {
      (request.consistency() == null ? commands : reads).add(request);
    }
    if (!reads.isEmpty()) {
      onReads(reads);
    }
    return commands.isEmpty() ? this : onCommands(commands);
  }

  /** What only a leader can take. */
  Role onCommands(List<ClientRequest> commands) {
    awaitLeader(commands, reason());
    return this;
  }

  /** Requests that need a leader wait for one only while leadership is handed over. */
  final void awaitLeader(List<ClientRequest> requests, String reason) {
    if (node.handOver().isOpen()) {
      node.handOver().hold(requests);
    } else {
      refuse(requests, new Outcome.NoLeader(reason));
    }
  }

  /** Those that the own state can answer do not ask for a leader. */
  private void onReads(List<ClientRequest> reads) {
    List<ClientRequest> fresh = new ArrayList<>();
    int limit = node.settings().maxCommandBytes();
    for (ClientRequest read : reads) {
      if (read.command().length > limit) {
        read.complete(new Outcome.TooLarge(limit));
      } else if (!participates()) {
        read.complete(new Outcome.NoLeader(reason()));
      } else {
        long index = knownIndex(read.consistency());
        if (index == Freshness.UNKNOWN) {
          fresh.add(read);
        } else {
          node.reads().await(index, read);
        }
      }
    }
    if (!fresh.isEmpty()) {
      onFreshReads(fresh);
    }
  }

  /** What the state has to hold, if that is known without a word of the leader. */
  private long knownIndex(@Nullable ReadConsistency consistency) {
    if (consistency instanceof ReadConsistency.Local) {
      return 0;
    }
    if (consistency instanceof ReadConsistency.NotBefore bound) {
      return bound.index();
    }
    if (consistency instanceof ReadConsistency.AtMost bound) {
      proveFreshness();
      return node.freshness().indexNoOlderThan(bound.age());
    }
    return Freshness.UNKNOWN;
  }

  /** Says what is known just now of the age of the state. */
  void proveFreshness() {}

  /** Reads that have to see all that was answered before them: the leader knows what that is. */
  void onFreshReads(List<ClientRequest> reads) {
    awaitLeader(reads, reason());
  }

  @Override
  public final Role onForwardProposal(ForwardProposal forward) {
    return onForwarded(node.requestsOf(forward));
  }

  /** Another member took this node for the leader; it looks for the next one itself. */
  Role onForwarded(List<ClientRequest> requests) {
    return refuse(requests, new Outcome.NotLeader(leader()));
  }

  @Override
  public final Role onForwardReply(ForwardReply reply) {
    List<ClientRequest> refused = new ArrayList<>();
    for (Answered answered : reply.outcomes()) {
      ClientRequest request = node.requests().forwards().answered(answered);
      if (request != null && !isFinal(answered.outcome(), reply.term())) {
        refused.add(request);
      } else if (request != null) {
        request.complete(answered.outcome());
      }
    }
    return refused.isEmpty() ? this : onRefused(refused, reply.term());
  }

  /** Whether no other leader can be expected to take what that of this term has refused. */
  boolean isFinal(Outcome refusal, long term) {
    return false;
  }

  /** The one that was taken for the leader is none: a newer term has begun, or will. */
  Role onRefused(List<ClientRequest> requests, long term) {
    return onCommands(requests);
  }

  /** Another member took this node for the leader. */
  @Override
  public Role onReadIndexRequest(ReadIndexRequest request) {
    node.send(node.sender(), new ReadIndexReply(state().term(), request.round(), 0));
    return this;
  }

  /** Only a follower asks. */
  @Override
  public Role onReadIndexReply(ReadIndexReply reply) {
    return this;
  }

  final Role refuse(List<ClientRequest> requests, Outcome outcome) {
    requests.forEach(request -> request.complete(outcome));
    return this;
  }

  @Override
  public Role onTransferLeadership(NodeCommand.TransferLeadership transfer) {
    transfer.replyTo().accept(new TransferOutcome.NotLeader(leader()));
    return this;
  }

  @Override
  public final Role onTakeSnapshot(NodeCommand.TakeSnapshot take) {
    if (participates()) {
      node.snapshots().take(take);
    } else {
      take.refused().accept(reason());
    }
    return this;
  }

  @Override
  public final Role onGetStatus(NodeCommand.GetStatus get) {
    get.replyTo().accept(node.status(kind(), leader(), reason(), progress()));
    return this;
  }

  @Override
  public final Role onExplain(NodeCommand.Explain asked) {
    asked
        .replyTo()
        .accept(
            new NodeCommand.Explained(
                node.status(kind(), leader(), reason(), progress()),
                asked.requests().stream().map(this::awaited).toList(),
                List.of(
                    new Queue(
                        "uncommitted", uncommittedBytes(), node.settings().maxUncommittedBytes()),
                    new Queue(
                        "log",
                        state().log().retainedBytes(),
                        node.snapshots().room().mostBytes()))));
    return this;
  }

  /** Of commands that this leader has appended. */
  long uncommittedBytes() {
    return 0;
  }

  /** What a request waits for here, as {@link NodeCommand.Explain} says. */
  String awaited(ClientRequest request) {
    return Stream.of(
            node.requests().forwards().awaited(request),
            node.handOver().awaited(request),
            node.reads().awaited(request))
        .filter(what -> !what.isEmpty())
        .findFirst()
        .orElse("");
  }

  public @Nullable NodeId leader() {
    return null;
  }

  /** Why there is no leader as far as this node knows; empty if there is one. */
  String reason() {
    return "";
  }

  /** Only a leader knows. */
  List<MemberProgress> progress() {
    return List.of();
  }

  // --- helpers for the roles

  /**
   * An election timeout between ET and 2 ET, drawn anew for each wait so that votes seldom split
   * (Raft 5.2).
   */
  final long randomElectionNanos() {
    long base = node.settings().electionTimeoutNanos();
    return base + node.random().nextLong(base);
  }

  /** Whether this node may ask for votes. */
  final boolean mayStand() {
    return node.mayStand();
  }
}
