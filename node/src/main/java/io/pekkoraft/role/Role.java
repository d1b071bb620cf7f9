package io.pekkoraft.role;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.ClientRequest;
import io.pekkoraft.message.Header;
import io.pekkoraft.message.NodeCommand;
import io.pekkoraft.message.NodeCommand.Envelope;
import io.pekkoraft.message.NodeCommand.Timeout;
import io.pekkoraft.message.PeerMessage;
import io.pekkoraft.message.PeerMessage.AppendEntries;
import io.pekkoraft.message.PeerMessage.Heartbeat;
import io.pekkoraft.message.PeerMessage.InstallSnapshot;
import io.pekkoraft.message.PeerMessage.PreVoteReply;
import io.pekkoraft.message.PeerMessage.PreVoteRequest;
import io.pekkoraft.message.PeerMessage.VoteReply;
import io.pekkoraft.message.PeerMessage.VoteRequest;
import io.pekkoraft.message.ReadRequest;
import io.pekkoraft.message.VoteVerdict;
import io.pekkoraft.role.context.NodeContext;
import io.pekkoraft.rules.TermRule;
import io.pekkoraft.rules.VoteRule;
import io.pekkoraft.state.NodeState;
import io.pekkoraft.state.RaftEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.ExtensibleBehavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.Signal;
import org.apache.pekko.actor.typed.TypedActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;

/**
 * The base class of the roles, with the rules that apply to all of them (Raft, Figure 2): the
 * checks on each incoming message, and the handling of vote requests. A role is a typed behaviour
 * that never uses its actor context.
 *
 * <p>A handler that can change the role returns the role that handles the next message. {@link
 * PeerDispatch} and {@link CommandDispatch} route messages to the handlers.
 */
@InternalApi
public abstract class Role extends ExtensibleBehavior<NodeCommand> {
  final Subsystems subsystems;
  final NodeContext node;
  private final CommandDispatch commands;
  private final Consumer<NodeId> onPeerRestarted = this::onPeerRestarted;

  private long roundStepNanos;
  private long roundStepsLeft;

  Role(Subsystems subsystems) {
    this.subsystems = subsystems;
    this.node = subsystems.node;
    this.commands = new CommandDispatch(this, subsystems);
  }

  public abstract RaftStatus.Role kind();

  /** Returns the member's state. Callers must not change it, and must run in the member's actor. */
  public final NodeState state() {
    return node.state();
  }

  /** Returns the leader of the current term, or null if none is known. */
  public @Nullable NodeId leader() {
    return null;
  }

  /** Explains why this member knows no working leader. Returns an empty string if it knows one. */
  abstract String reason();

  /** Returns the refusal for a request that needs a leader while this member knows none. */
  Outcome.NoLeader noLeader() {
    return new Outcome.NoLeader(reason());
  }

  @Override
  @SuppressWarnings("ReferenceEquality") // identity is meant
  public final Behavior<NodeCommand> receive(
      TypedActorContext<NodeCommand> context, NodeCommand command) {
    Role next;
    try {
      Configuration committed = state().committedConfiguration();
      if (subsystems.sleeping.isWokenBy(command)) {
        subsystems.sleeping.wake(command);
        onWoken();
      }
      next = command.accept(commands);
      next.proposeAgain(subsystems.requests.forwards().takeRetryable());
      if (!state().committedConfiguration().equals(committed)) {
        node.observer().membersCommitted(state().committedConfiguration());
      }
      subsystems.handlerReturned();
    } catch (RuntimeException e) {
      next = fail("a handler of " + kind() + " threw at " + command.getClass().getSimpleName(), e);
    }
    return next == this ? Behaviors.same() : next;
  }

  /**
   * Never returns {@code unhandled}, because Pekko stops an actor that leaves the {@code
   * Terminated} signal of a watched actor unhandled.
   */
  @Override
  @SuppressWarnings("ReferenceEquality") // identity is meant
  public final Behavior<NodeCommand> receiveSignal(
      TypedActorContext<NodeCommand> context, Signal signal) {
    if (signal == PostStop.instance()) {
      leave();
      subsystems.sleeping.end(this instanceof Follower);
      subsystems.stopped();
    }
    return Behaviors.same();
  }

  // --- changing the role

  /**
   * Called once, when this role begins. Returns this role, or the next one if the member changes
   * its role again at once.
   */
  abstract Role enter();

  /** Called once, when this role ends. */
  void leave() {}

  final Role become(Role next, String reason) {
    leave();
    node.observer().roleChanged(kind(), next.kind(), state().term(), reason);
    return next.enter();
  }

  /** Changes to {@link Failed}, in which the member only reports its status. */
  final Role fail(String reason, Throwable cause) {
    subsystems.sleeping.end(this instanceof Follower);
    return become(new Failed(subsystems, reason, cause), reason);
  }

  /** Reports a violated invariant, and fails this member. */
  final Role alarm(String what) {
    node.observer().alarm(what);
    return fail(what, new IllegalStateException(what));
  }

  /**
   * Returns false until the member has read its log, and after a failure. At those times it must
   * not vote or acknowledge entries.
   */
  boolean participates() {
    return true;
  }

  boolean hearsPeers() {
    return participates();
  }

  // --- checks on each message: identity, then leader stickiness, then the term

  final Role onEnvelope(Envelope envelope) {
    if (!hearsPeers() || !subsystems.peers.admit(envelope, onPeerRestarted)) {
      return this;
    }
    Header header = envelope.header();
    NodeId from = header.from();
    PeerMessage message = envelope.message();
    if (!(this instanceof Leader)) {
      subsystems.absences.heard(from);
    }
    if (message instanceof VoteRequest request && mustRefuseVote(from, request)) {
      return refuseVote(from, VoteVerdict.HOLD_OFF);
    }
    return switch (TermRule.decide(message, state().term())) {
      case CURRENT, UNRELATED -> message.accept(new PeerDispatch(this, header));
      case NEWER -> message.accept(new PeerDispatch(adoptTerm(from, message.term()), header));
      case OLDER -> onOlderTerm(from, message);
      case ABSURD -> {
        node.observer().alarm(TermRule.absurd(message, from));
        yield this;
      }
    };
  }

  /** Called when a peer has restarted. Messages in flight to its old process are lost. */
  void onPeerRestarted(NodeId peer) {}

  /**
   * Records the newer term and continues as a follower. Any other role is ended first. A member
   * that is already a follower does not reset its election timer (Raft 5.2). If it did, a candidate
   * that keeps retrying but cannot win would prevent all other elections.
   */
  private Role adoptTerm(NodeId from, long term) {
    boolean follows = this instanceof Follower;
    if (!follows) {
      leave();
    }
    subsystems.advanceTerm(term);
    node.observer()
        .roleChanged(
            kind(), RaftStatus.Role.FOLLOWER, term, "heard term " + term + " from " + from);
    return follows ? this : new Follower(subsystems).enter();
  }

  /** A request of an older term is refused (Raft 5.1); a reply of an older term is ignored. */
  private Role onOlderTerm(NodeId from, PeerMessage message) {
    if (message instanceof VoteRequest) {
      return refuseVote(from, VoteVerdict.OLD_TERM);
    }
    PeerMessage answer = OlderTerm.answer(message, state().term());
    if (answer != null) {
      node.send(from, answer);
    }
    return this;
  }

  // --- leader stickiness (thesis 4.2.3)

  private boolean mustRefuseVote(NodeId from, VoteRequest request) {
    // A restarted member might be running on an old copy of its disk. To find out, it asks the
    // candidate what it remembers of the member's earlier runs (StaleDiskCheck), and casts no new
    // vote until the candidate has answered. A vote that is already recorded can be repeated
    // without that check.
    boolean decided = request.term() == state().term() && state().votedFor() != null;
    if (!decided && subsystems.staleDisk.greetUnanswered(from)) {
      return true;
    }
    if (!decided && !subsystems.copy.permitsVote(request.term(), request.last())) {
      return true;
    }
    long now = node.monotonicNanos();
    return !permitsVoteFor(from, now) && !isLiveTransfer(from, request, now);
  }

  /** Returns false while leader stickiness forbids a vote for this candidate. */
  boolean permitsVoteFor(NodeId asker, long nowNanos) {
    return node.contact().permitsVoteFor(asker, nowNanos);
  }

  /** Returns whether the request belongs to a leadership transfer that is still in progress. */
  boolean isLiveTransfer(NodeId from, VoteRequest request, long nowNanos) {
    return node.contact().isLiftedFor(request.transferId(), request.term(), nowNanos);
  }

  // --- RequestVote (Raft 5.2), and the pre-vote before it (thesis 9.6)

  /** Candidates and leaders always refuse, because they have voted for themselves in this term. */
  final Role onVoteRequest(NodeId from, VoteRequest request) {
    VoteVerdict verdict = VoteRule.decide(state(), from, request.last());
    if (!verdict.granted()) {
      return refuseVote(from, verdict);
    }
    node.observer().voteDecided(from, false, verdict);
    if (state().votedFor() == null) {
      node.record(new RaftEvent.VoteCast(state().term(), from));
    }
    node.send(from, new VoteReply(state().term(), VoteVerdict.GRANT));
    boolean leaderUnknown = node.contact().leaderOf(state().term()) == null;
    if (request.transferId() != PeerMessage.NO_TRANSFER && leaderUnknown) {
      subsystems.held.begin();
    }
    return onVoteGranted(from);
  }

  Role onVoteGranted(NodeId candidate) {
    return this;
  }

  private Role refuseVote(NodeId from, VoteVerdict verdict) {
    node.observer().voteDecided(from, false, verdict);
    node.send(from, new VoteReply(state().term(), verdict));
    return this;
  }

  final Role onPreVoteRequest(NodeId from, PreVoteRequest request) {
    subsystems.staleDisk.greetUnanswered(from); // starts the stale disk check before the real vote
    subsystems.copy.askVoters();
    VoteVerdict verdict =
        permitsVoteFor(from, node.monotonicNanos())
                && subsystems.copy.permitsVote(request.term(), request.last())
            ? VoteRule.decidePreVote(state(), request.term(), request.last())
            : VoteVerdict.HOLD_OFF;
    node.observer().voteDecided(from, true, verdict);
    long term = verdict.granted() ? request.term() : state().term();
    node.send(from, new PreVoteReply(term, request.round(), verdict));
    subsystems.peers.tellIfRemoved(from);
    if (verdict.granted()) {
      onPreVoteGranted(from);
    }
    return this;
  }

  void onPreVoteGranted(NodeId asker) {}

  // --- AppendEntries and InstallSnapshot: a candidate yields to the leader of its term

  Role onAppendEntries(Header header, AppendEntries append) {
    return follow(header.from()).onAppendEntries(header, append);
  }

  Role onHeartbeat(Header header, Heartbeat heartbeat) {
    return follow(header.from()).onHeartbeat(header, heartbeat);
  }

  Role onInstallSnapshot(Header header, InstallSnapshot install) {
    return follow(header.from()).onInstallSnapshot(header, install);
  }

  private Role follow(NodeId leader) {
    return become(new Follower(subsystems), "heard the leader " + leader);
  }

  // --- timers and the disk

  Role onTimeout(Timeout timeout) {
    return this;
  }

  /** Called when this member wakes up, so that the role can restart its timers. */
  void onWoken() {}

  /** Called after a batch of recorded events has become durable. */
  Role onDurable() {
    return this;
  }

  /** Returns a random time between one and two election timeouts, which makes split votes rare. */
  final long randomElectionNanos() {
    long base = node.settings().electionTimeoutNanos();
    return base + node.random().nextLong(base);
  }

  /** Starts the timer of a round of pre-votes or votes. */
  final void beginRound() {
    roundStepNanos = randomElectionNanos();
    roundStepsLeft = subsystems.rounds.lengthened(1) - 1;
    node.arm(Timeout.ELECTION, roundStepNanos);
  }

  /**
   * Handles a timeout within an election round, which can last several timeouts (see {@code
   * ElectionRounds}). Returns false if the round is over. Otherwise resends the request to the
   * peers that have not replied, because the request may have been lost or those peers may have
   * restarted.
   *
   * @param request null if this round sends no requests
   */
  final boolean continueRound(@Nullable PeerMessage request, Predicate<NodeId> hasAnswered) {
    if (roundStepsLeft == 0) {
      return false;
    }
    roundStepsLeft--;
    node.arm(Timeout.ELECTION, roundStepNanos);
    for (NodeId other : state().configuration().others(node.self())) {
      if (request != null && !hasAnswered.test(other)) {
        node.send(other, request);
      }
    }
    return true;
  }

  // --- clients (Raft 8)

  /** Handles commands and reads from local clients. */
  void onRequests(List<ClientRequest> requests) {
    List<ReadRequest> reads = new ArrayList<>();
    List<ClientRequest> writes = new ArrayList<>(requests.size());
    for (ClientRequest request : requests) {
      ReadRequest read = request.asRead();
      if (read != null) {
        reads.add(read);
      } else {
        writes.add(request);
      }
    }
    if (!reads.isEmpty()) {
      onReads(reads);
    }
    if (!writes.isEmpty()) {
      onCommands(writes);
    }
  }

  private void onReads(List<ReadRequest> reads) {
    List<ReadRequest> fresh = new ArrayList<>();
    int limit = node.settings().maxCommandBytes();
    for (ReadRequest read : reads) {
      if (read.command().length > limit) {
        read.complete(new Outcome.TooLarge(limit));
      } else if (!participates()) {
        read.complete(noLeader());
      } else if (!subsystems.reads.takeWithoutLeader(read, this::proveFreshness)) {
        fresh.add(read);
      }
    }
    if (!fresh.isEmpty()) {
      onFreshReads(fresh);
    }
  }

  /**
   * Updates the latest time at which the local state is known to have been current. Reads that
   * accept stale data up to a maximum age use this time to compute the age of the state.
   */
  void proveFreshness() {}

  /** Handles reads that must see all completed writes, and so need the leader's commit index. */
  void onFreshReads(List<ReadRequest> reads) {
    awaitLeader(reads, noLeader());
  }

  /** Handles requests that only a leader can serve. */
  void onCommands(List<ClientRequest> requests) {
    awaitLeader(requests, noLeader());
  }

  /**
   * Retries requests that were forwarded to an earlier leader and were certainly not appended to
   * its log.
   */
  final void proposeAgain(List<ClientRequest> requests) {
    if (!requests.isEmpty()) {
      onCommands(requests);
    }
  }

  /** Holds the requests if a leadership transfer is in progress, and refuses them otherwise. */
  final void awaitLeader(List<? extends ClientRequest> requests, Outcome.NoLeader refusal) {
    if (subsystems.held.isOpen()) {
      subsystems.held.hold(requests);
    } else {
      String copies = leader() == null ? subsystems.copy.reason() : "";
      refuse(
          requests,
          copies.isEmpty() ? refusal : new Outcome.NoLeader(refusal.reason() + "; " + copies));
    }
  }

  static void refuse(List<? extends ClientRequest> requests, Outcome outcome) {
    requests.forEach(request -> request.complete(outcome));
  }
}
