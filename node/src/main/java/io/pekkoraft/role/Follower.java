package io.pekkoraft.role;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.log.LogPosition;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.log.SnapshotDescriptor;
import io.pekkoraft.message.Bundles;
import io.pekkoraft.message.ClientRequest;
import io.pekkoraft.message.FetchSnapshot;
import io.pekkoraft.message.NodeCommand;
import io.pekkoraft.message.NodeCommand.Timeout;
import io.pekkoraft.message.PeerMessage.AppendEntries;
import io.pekkoraft.message.PeerMessage.AppendReply;
import io.pekkoraft.message.PeerMessage.ForwardProposal;
import io.pekkoraft.message.PeerMessage.Forwarded;
import io.pekkoraft.message.PeerMessage.Heartbeat;
import io.pekkoraft.message.PeerMessage.HeartbeatReply;
import io.pekkoraft.message.PeerMessage.InstallSnapshot;
import io.pekkoraft.message.PeerMessage.InstallSnapshotReply;
import io.pekkoraft.message.PeerMessage.ReadIndexReply;
import io.pekkoraft.message.PeerMessage.TimeoutNow;
import io.pekkoraft.role.context.NodeContext;
import io.pekkoraft.role.read.FollowerReads;
import io.pekkoraft.role.request.Forwards;
import io.pekkoraft.role.snapshot.ArrivingParts;
import io.pekkoraft.rules.AppendRule;
import io.pekkoraft.state.RaftEvent;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Answers leaders and candidates (Raft 5.2), and waits to hear from a leader.
 *
 * <p>From {@link Recovering}, and from every other role when a leader or a newer term is heard.
 * Next: {@link PreCandidate} when no leader has been heard for an election timeout, {@link
 * Candidate} when the leader hands its leadership over.
 */
public final class Follower extends Role {
  /** Before it was a follower. */
  private final long waitedNanos;

  private long timeoutNanos;
  private long waitingSinceNanos;
  private final FollowerReads reads;

  /** Whether this follower has heard whom it follows. */
  private boolean hears;

  Follower(NodeContext node) {
    this(node, 0);
  }

  private Follower(NodeContext node, long waitedNanos) {
    super(node);
    this.waitedNanos = waitedNanos;
    this.reads = new FollowerReads(node);
  }

  /**
   * Who read its journal for longer than it holds off has waited enough, so that a group that
   * starts as a whole is led sooner. What is left is some heartbeats, should there be a leader, and
   * the random part.
   */
  static Follower afterRecovery(NodeContext node) {
    NodeSettings settings = node.settings();
    long heartbeats = 3 * settings.heartbeatInterval().toNanos();
    boolean holdsOff = !node.contact().permitsVoteFor(node.self(), node.monotonicNanos());
    return new Follower(
        node, holdsOff ? 0 : Math.max(0, settings.electionTimeoutNanos() - heartbeats));
  }

  @Override
  public RaftStatus.Role kind() {
    return RaftStatus.Role.FOLLOWER;
  }

  @Override
  Role enter() {
    waitAnew();
    waitingSinceNanos -= waitedNanos;
    node.arm(Timeout.ELECTION, timeoutNanos - waitedNanos);
    return this;
  }

  /** Whoever comes next finds a leader for them, or refuses them. */
  @Override
  void leave() {
    node.handOver().hold(reads.takeAll());
  }

  private void waitAnew() {
    waitingSinceNanos = node.monotonicNanos();
    timeoutNanos = randomElectionNanos();
  }

  /**
   * Hearing the leader only notes the time; the timer, when it fires, sees that and waits for the
   * rest.
   */
  @Override
  public Role onTimeout(Timeout timeout) {
    if (timeout != Timeout.ELECTION) {
      return this;
    }
    if (node.ownDisk().isOlder()) {
      return giveUpDisk();
    }
    forwards().forgetDone();
    node.reads().forgetDone();
    node.handOver().forgetDone();
    node.snapshots().takeIfFull();
    node.health().look();
    long now = node.monotonicNanos();
    long leftNanos =
        Math.max(
            timeoutNanos - (now - waitingSinceNanos),
            patienceNanos() - (now - node.contact().atNanos()));
    if (leftNanos <= 0 && !mayStand()) {
      node.handOver().hold(reads.takeAll());
      node.handOver().failed(reason(), new Outcome.NoLeader(reason()));
      if (node.isWitness() && !hears && !node.isRemoved()) {
        // A witness asks for no votes, so a copy that no leader reaches would never speak again.
        node.ownDisk().greetAll();
      }
    }
    if (leftNanos > 0 || !mayStand()) {
      node.arm(Timeout.ELECTION, leftNanos > 0 ? leftNanos : timeoutNanos);
      return this;
    }
    return become(
        new PreCandidate(node), "no leader heard for " + timeoutNanos / 1_000_000 + " ms");
  }

  private Role giveUpDisk() {
    long leftNanos = node.ownDisk().patienceNanos();
    if (leftNanos > 0) {
      node.arm(Timeout.ELECTION, leftNanos);
      return this;
    }
    return become(Dismissed.withLostLog(node), node.ownDisk().reason());
  }

  /**
   * The leader's process may have died: the random part of the timeout is left out, never the
   * hold-off. The members stand one after the other, in the order of the configuration.
   */
  @Override
  public Role onConnectionClosed(NodeCommand.ConnectionClosed closed) {
    if (closed.peer().equals(leader())) {
      waitingSinceNanos = node.contact().atNanos();
      timeoutNanos = hintedElectionNanos(closed.peer());
      node.arm(Timeout.ELECTION, timeoutNanos - (node.monotonicNanos() - waitingSinceNanos));
    }
    return this;
  }

  /** Long enough after the others' hold-off, whose last contact may have been a little later. */
  private long hintedElectionNanos(NodeId dead) {
    long base = node.settings().electionTimeoutNanos();
    int turn = state().configuration().others(dead).indexOf(node.self());
    return base + Math.min(base, base / 20 + turn * base / 10);
  }

  /** Whoever just gave its vote away gives the candidate time to win. */
  @Override
  Role onVoteGranted() {
    waitAnew();
    return this;
  }

  // --- the leader hands its leadership over (thesis 3.10)

  /**
   * Only what the newest message of the leader names too: one that comes late, after the transfer
   * was aborted, means nothing.
   */
  @Override
  public Role onTimeoutNow(TimeoutNow now) {
    boolean live =
        node.sender().equals(node.contact().leaderOf(now.term()))
            && node.contact().isLiftedFor(now.transferId(), now.term() + 1, node.monotonicNanos())
            && now.last().equals(state().log().last())
            && mayStand();
    return live
        ? become(
            new Candidate(node, now.transferId(), now.leasesNanos()),
            node.sender() + " hands its leadership over")
        : this;
  }

  // --- the leader speaks

  /** Accepts the sender as this term's leader: there is one at most (Raft 5.2). */
  private boolean heardLeader(long sentNanos, long transferId, long electionTimeoutNanos) {
    long term = state().term();
    NodeId known = node.contact().leaderOf(term);
    if (known != null && !known.equals(node.sender())) {
      return false;
    }
    node.holdOff().heard(node.sender(), electionTimeoutNanos);
    node.contact()
        .heard(
            node.sender(),
            term,
            node.monotonicNanos(),
            sentNanos,
            transferId,
            node.holdOff().nanos());
    if (known == null || !hears) {
      hears = true;
      node.observer().leaderKnown(node.sender(), term);
    }
    if (known == null) {
      node.greetUnanswered();
      reads.leaderChanged(node.sender());
      var unused = onRequests(node.handOver().succeeded(node.sender(), term));
    }
    return true;
  }

  private Role twoLeaders() {
    return alarm(
        "two leaders in term " + state().term() + ": " + leader() + " and " + node.sender());
  }

  @Override
  public Role onHeartbeat(Heartbeat heartbeat) {
    if (!heardLeader(
        heartbeat.sentNanos(), heartbeat.transferId(), heartbeat.electionTimeoutNanos())) {
      return twoLeaders();
    }
    long matched = node.contact().matchedIndex();
    if (heartbeat.commitIndex() > 0) {
      state().heardCommitted(new LogPosition(state().term(), heartbeat.commitIndex()));
    }
    if (heartbeat.commitIndex()
        <= matched) { // else an entry that it lacks may skip one that it has
      node.commitTo(heartbeat.commitIndex());
    }
    if (heartbeat.provenNanos() != Heartbeat.NOTHING_PROVEN && node.addressedByLife()) {
      node.provenFresh(heartbeat.commitIndex(), heartbeat.provenNanos());
    }
    if (!heartbeat.results().isEmpty() && node.results().differsAt(node.sender()) == 0) {
      long differs =
          node.results().compare(node.sender(), heartbeat.resultsThrough(), heartbeat.results());
      if (differs > 0) {
        node.observer().resultsDiffer(differs, node.sender());
      }
    }
    node.send(
        node.sender(),
        new HeartbeatReply(
            state().term(),
            heartbeat.sentNanos(),
            durablyMatched(matched),
            matched,
            node.holdOff().promisedNanos(),
            node.snapshots().appliedIndex(),
            node.applying().awaitsStateAt(),
            node.isWitness() ? 0 : node.snapshots().toldIndex(), // a witness holds no command
            node.monotonicNanos(),
            node.version(),
            node.results().hashAt(node.snapshots().appliedIndex()),
            node.results().differsAt(node.sender())));
    send(node.sender(), forwards().seemingLost(state().term(), node.monotonicNanos()));
    reads.heard(node.sender());
    return this;
  }

  /**
   * What a crash now would leave of the match. In an older term that is nothing: its leader could
   * still replace the entries.
   */
  private long durablyMatched(long matched) {
    boolean termDurable = node.durableHardState().term() == state().term();
    return termDurable ? Math.min(matched, node.durableIndex()) : 0;
  }

  @Override
  public Role onAppendEntries(AppendEntries append) {
    if (!heardLeader(append.sentNanos(), append.transferId(), append.electionTimeoutNanos())) {
      return twoLeaders();
    }
    if (!node.isWitness() && append.slice().entries().stream().anyMatch(LogEntry::lacksPayload)) {
      return alarm(
          "the group has this member as a witness, and it runs as none: remove it, and let it join"
              + " again with an empty data directory");
    }
    AppendRule.Verdict verdict = AppendRule.decide(state(), append.slice());
    if (verdict instanceof AppendRule.Accept accept) {
      return holdsBack(accept.append()) ? this : accept(append, accept);
    }
    if (verdict instanceof AppendRule.Refuse refuse) {
      answer(append, false, refuse.index(), refuse.term());
      return this;
    }
    return alarm("the log of leader " + node.sender() + " contradicts this one: " + verdict);
  }

  /**
   * What is not taken now is as good as lost: the leader sends it again. The first entry of a new
   * leader, which is no command, is taken all the same: with it what came before is committed.
   */
  private boolean holdsBack(List<LogEntry> entries) {
    return !entries.isEmpty()
        && node.snapshots().room().holdsBack()
        && entries.stream().anyMatch(entry -> entry.kind().mayHoldCommand());
  }

  private Role accept(AppendEntries append, AppendRule.Accept accept) {
    if (accept.truncateFrom() > 0) {
      node.record(new RaftEvent.LogTruncated(accept.truncateFrom()));
    }
    if (!accept.append().isEmpty()) {
      node.record(new RaftEvent.EntriesAppended(kept(accept.append())));
    }
    long matched = append.slice().lastIndex();
    node.contact().matched(matched);
    forwards().told(append, node.addressedByLife());
    node.commitTo(Math.min(append.commitIndex(), matched));
    answer(append, true, matched, 0);
    return this;
  }

  private List<LogEntry> kept(List<LogEntry> entries) {
    return node.isWitness() ? entries.stream().map(LogEntry::forWitness).toList() : entries;
  }

  private void answer(AppendEntries append, boolean success, long index, long conflictTerm) {
    long previous = append.slice().previous().index();
    node.send(
        node.sender(),
        new AppendReply(
            state().term(),
            append.sentNanos(),
            success,
            previous,
            index,
            conflictTerm,
            success ? node.holdOff().promisedOnceDurableNanos() : node.holdOff().promisedNanos()));
  }

  // --- a snapshot of the leader (Raft 7)

  @Override
  public Role onInstallSnapshot(InstallSnapshot install) {
    if (!heardLeader(install.sentNanos(), install.transferId(), 0)) {
      return twoLeaders();
    }
    SnapshotDescriptor snapshot = install.snapshot();
    if (isCovered(snapshot.position()) && !node.applying().wants(snapshot)) {
      answer(node.sender(), install.sentNanos(), snapshot.index(), snapshot.length(), true);
    } else if (node.isWitness()) {
      node.install(snapshot.withoutState());
      node.contact().matched(snapshot.index());
      answer(node.sender(), install.sentNanos(), snapshot.index(), snapshot.length(), true);
    } else {
      node.fetch().end();
      node.arrivingParts().store(install);
    }
    return this;
  }

  /** Whether the log makes a snapshot unnecessary; then it is committed up to there. */
  private boolean isCovered(LogPosition last) {
    boolean covered = covers(last);
    if (covered) {
      node.contact().matched(last.index());
      node.commitTo(last.index());
    }
    return covered;
  }

  /**
   * True if all that the snapshot holds is here already: its last entry is committed, or in the
   * log.
   */
  private boolean covers(LogPosition last) {
    return last.index() <= state().commitIndex()
        || (state().log().reaches(last.index())
            && state().log().termAt(last.index()) == last.term());
  }

  @Override
  void onFetchSnapshot(FetchSnapshot order) {
    NodeId heard = node.contact().leaderOf(state().term());
    if (heard != null && !heard.equals(node.sender())) {
      return;
    }
    if (isCovered(order.last()) && node.applying().awaitsStateAt() == 0) {
      SnapshotDescriptor own = state().snapshot();
      long length = own == null ? 0 : own.length();
      long committed = state().commitIndex();
      node.contact().matched(committed);
      answer(node.sender(), node.contact().sentNanos(), committed, length, true);
    } else {
      node.fetch().ordered(order);
    }
  }

  @Override
  public Role onSnapshotPartStored(NodeCommand.SnapshotPartStored stored) {
    ArrivingParts.Sent part = node.arrivingParts().stored();
    node.fetch().stored(stored);
    NodeId leader = leader();
    if (leader == null) {
      return this;
    }
    SnapshotDescriptor snapshot = stored.snapshot();
    if (stored.complete() && !isCovered(snapshot.position())) {
      node.install(snapshot);
      node.contact().matched(snapshot.index());
    } else if (stored.complete() && node.applying().wants(snapshot)) {
      node.applying().take(snapshot);
    }
    if (part != null && part.term() == state().term()) { // an earlier leader's clock is its own
      answer(leader, part.sentNanos(), snapshot.index(), stored.nextOffset(), stored.complete());
    }
    return this;
  }

  private void answer(
      NodeId to, long sentNanos, long snapshotIndex, long nextOffset, boolean done) {
    node.send(
        to, new InstallSnapshotReply(state().term(), sentNanos, snapshotIndex, nextOffset, done));
  }

  // --- clients

  /** The leader decides; whoever waits here keeps its own deadline. */
  @Override
  Role onCommands(List<ClientRequest> commands) {
    NodeId leader = leader();
    if (leader == null) {
      return super.onCommands(commands);
    }
    forward(commands, leader);
    return this;
  }

  @Override
  Role onRequests(List<ClientRequest> requests) {
    return super.onRequests(node.isWitness() ? refuseServing(requests, leader()) : requests);
  }

  /**
   * A witness could not tell what became of a command when the leader is lost: it has neither the
   * commands nor their results. Of the members it can.
   *
   * @return what is left
   */
  private List<ClientRequest> refuseServing(List<ClientRequest> requests, @Nullable NodeId leader) {
    String why =
        "this member is a witness: it takes no requests, and has no state to answer from; ask "
            + (leader == null ? "another member" : leader + ", which leads");
    List<ClientRequest> left = new ArrayList<>();
    for (ClientRequest request : requests) {
      if (request.kind() == LogEntry.Kind.CONFIGURATION) {
        left.add(request);
      } else {
        request.complete(new Outcome.MemberFailed(why));
      }
    }
    return left;
  }

  @Override
  void onFreshReads(List<ClientRequest> fresh) {
    NodeId leader = leader();
    if (leader == null) {
      super.onFreshReads(fresh);
    } else {
      reads.take(fresh, leader);
    }
  }

  /** What the leader names is committed: if it is here, it need not be heard of once more. */
  @Override
  public Role onReadIndexReply(ReadIndexReply reply) {
    if (reply.index() <= node.contact().matchedIndex()) {
      node.commitTo(reply.index());
    }
    reads.answered(reply);
    return this;
  }

  @Override
  String awaited(ClientRequest request) {
    return reads.has(request) ? "the leader to say what is committed" : super.awaited(request);
  }

  private void forward(List<ClientRequest> requests, NodeId leader) {
    List<Forwarded> forwarded = new ArrayList<>(requests.size());
    for (ClientRequest request : requests) {
      if (request.onlyInTerm() != 0) {
        request.complete(new Outcome.NotLeader(leader));
        continue;
      }
      if (request.command().length > node.settings().maxCommandBytes()) {
        request.complete(new Outcome.TooLarge(node.settings().maxCommandBytes()));
        continue;
      }
      if (!request.mayTakeEffect()) {
        continue;
      }
      request.trace().forwarded(leader);
      forwarded.add(
          forwards()
              .add(
                  request,
                  state().term(),
                  node.monotonicNanos(),
                  node.settings().electionTimeoutNanos()));
    }
    send(leader, forwarded);
  }

  private void send(NodeId leader, List<Forwarded> requests) {
    Bundles.send(
        requests,
        request -> request.command().length(),
        node.settings().maxAppendBytes(),
        some -> node.send(leader, new ForwardProposal(state().term(), some)));
  }

  private Forwards forwards() {
    return node.requests().forwards();
  }

  /** The leader of this term leads on, and lacks its quorum. */
  @Override
  boolean isFinal(Outcome refusal, long term) {
    return term >= state().term() && refusal instanceof Outcome.NoLeader;
  }

  /** They wait for the next leader, unless that is known already. */
  @Override
  Role onRefused(List<ClientRequest> requests, long term) {
    if (term < state().term() && leader() != null) {
      return super.onRefused(requests, term);
    }
    node.handOver().begin();
    node.handOver().hold(requests);
    return this;
  }

  /**
   * How long the leader heard last may be silent: a timeout that is shorter than its own could end
   * between two heartbeats of an idle group.
   */
  private long patienceNanos() {
    return timeoutNanos + node.holdOff().nanos() - node.settings().electionTimeoutNanos();
  }

  /** The leader of this term, if it was heard within the time that this node would wait for it. */
  @Override
  public @Nullable NodeId leader() {
    NodeId heard = node.contact().leaderOf(state().term());
    boolean recent = node.monotonicNanos() - node.contact().atNanos() < patienceNanos();
    return recent && !node.self().equals(heard) && !node.namesakes().isShared()
        ? heard
        : null; // self: it led this term, and gave up
  }

  @Override
  String reason() {
    if (leader() != null) {
      return "";
    }
    return node.isRemoved()
        ? node.noMember()
        : "no leader was heard in term " + state().term() + "; waiting to ask for an election";
  }
}
