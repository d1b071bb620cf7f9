package io.pekkoraft.role.context;

import io.pekkoraft.api.Leadership;
import io.pekkoraft.api.MemberProgress;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.api.StoppedApplying;
import io.pekkoraft.log.HardState;
import io.pekkoraft.log.LogPosition;
import io.pekkoraft.log.Member;
import io.pekkoraft.log.MemberStart;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.log.SnapshotDescriptor;
import io.pekkoraft.machine.ResultHashes;
import io.pekkoraft.message.ClientRequest;
import io.pekkoraft.message.Feature;
import io.pekkoraft.message.ForwardedOnce;
import io.pekkoraft.message.Header;
import io.pekkoraft.message.NodeCommand;
import io.pekkoraft.message.NodeCommand.Envelope;
import io.pekkoraft.message.NodeCommand.Timeout;
import io.pekkoraft.message.PeerMessage;
import io.pekkoraft.message.PeerMessage.ForwardProposal;
import io.pekkoraft.message.PeerMessage.Forwarded;
import io.pekkoraft.message.RequestTracer;
import io.pekkoraft.role.NodeObserver;
import io.pekkoraft.role.NodeSettings;
import io.pekkoraft.role.apply.Applying;
import io.pekkoraft.role.identity.DuplicateProcesses;
import io.pekkoraft.role.identity.StaleDiskCheck;
import io.pekkoraft.role.leadership.LeaderStickiness;
import io.pekkoraft.role.membership.Autopilot;
import io.pekkoraft.role.read.Freshness;
import io.pekkoraft.role.read.Reads;
import io.pekkoraft.role.request.ForwardReplies;
import io.pekkoraft.role.request.ForwardedRequest;
import io.pekkoraft.role.request.HeldRequests;
import io.pekkoraft.role.request.PendingRequests;
import io.pekkoraft.role.snapshot.ArrivingParts;
import io.pekkoraft.role.snapshot.LogCompaction;
import io.pekkoraft.role.snapshot.ServedSnapshots;
import io.pekkoraft.role.snapshot.SnapshotFetch;
import io.pekkoraft.role.snapshot.StallDetector;
import io.pekkoraft.rules.IdentityRule;
import io.pekkoraft.rules.LossRule;
import io.pekkoraft.state.NodeState;
import io.pekkoraft.state.RaftEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * All that a role may ask of the world, and what a node keeps from one role to the next. What a
 * handler asks for happens after it has returned, all of it, or nothing if it throws.
 *
 * <p>Runs unchanged in production and in simulations, on other {@link NodePorts}; belongs to the
 * node's actor.
 */
public final class NodeContext {
  private final NodeIdentity identity;
  private final NodeSettings settings;
  private final NodePorts ports;
  private final Header own;
  private final JournalWriter journal;
  private final Outbox outbox = new Outbox();
  private final PeerBootIds lives = new PeerBootIds();
  private final DuplicateProcesses namesakes;
  private final ForwardedOnce forwardedOnce = new ForwardedOnce();
  private final ForwardReplies answers;
  private final PendingRequests requests = new PendingRequests();
  private final HeldRequests handOver;
  private final LogCompaction snapshots;
  private final StallDetector health;
  private final Autopilot autopilot;
  private final ArrivingParts arrivingParts;
  private final SnapshotFetch fetch;
  private final ServedSnapshots snapshotsGiven = new ServedSnapshots(this);
  private final Applying applying;
  private final ResultHashes results = new ResultHashes();
  private final Reads reads;
  private final Freshness freshness;
  private final Freshness appliedFreshness;
  private final LeaderContact contact;
  private final LeaderStickiness holdOff;
  private final StaleDiskCheck ownDisk = new StaleDiskCheck(this);
  private NodeState state;
  private NodeId sender;
  private boolean senderRestarted;
  private boolean addressedByLife;
  private long round;
  private boolean failed;

  /** A committed entry at which this node is no member; null while nobody said so. */
  private @Nullable LogPosition removedAt;

  public NodeContext(NodeIdentity identity, NodeSettings settings, NodePorts ports) {
    this.identity = identity;
    this.settings = settings;
    this.ports = ports;
    this.own =
        new Header(
            identity.group(),
            identity.self(),
            identity.incarnation(),
            identity.life(),
            identity.self(),
            identity.incarnation(),
            identity.life(),
            ports.features());
    this.sender = identity.self();
    this.state = new NodeState(identity.configuration());
    this.journal = new JournalWriter(ports);
    this.answers = new ForwardReplies(ports, settings.maxAppendBytes());
    this.handOver = new HeldRequests(settings);
    this.snapshots = new LogCompaction(this, ports);
    this.health = new StallDetector(this);
    this.autopilot = new Autopilot(this);
    this.arrivingParts = new ArrivingParts(ports);
    this.fetch = new SnapshotFetch(this);
    this.applying = new Applying(this, ports);
    this.reads = new Reads(this, ports);
    this.freshness = new Freshness(this, applying::handedIndex);
    this.appliedFreshness = new Freshness(this, snapshots::appliedIndex);
    this.contact = new LeaderContact(ports.monotonicNanos(), settings.electionTimeoutNanos());
    this.namesakes = new DuplicateProcesses(this, lives);
    this.holdOff = new LeaderStickiness(this, settings.electionTimeoutNanos());
  }

  public NodeIdentity identity() {
    return identity;
  }

  public NodeId self() {
    return identity.self();
  }

  /** Whether this node keeps neither commands nor a state. */
  public boolean isWitness() {
    return identity.witness();
  }

  public NodeSettings settings() {
    return settings;
  }

  // --- the door

  /**
   * Whether a message may be believed at all.
   *
   * @return false if it was dropped, and counted
   */
  public boolean admit(Envelope envelope) {
    Header header = envelope.header();
    boolean answers = envelope.message().answers();
    boolean doubted = namesakes.doubts(header.from());
    boolean introduced =
        lives.isIntroduced(header.from(), header.fromIncarnation(), state.configurationPosition());
    IdentityRule.Verdict verdict =
        IdentityRule.decide(
            header, envelope.message(), own, state.configuration(), introduced, doubted);
    boolean accepted = verdict == IdentityRule.Verdict.ACCEPT;
    ports.heard(envelope, accepted, state.commitIndex());
    boolean otherLife = verdict == IdentityRule.Verdict.OTHER_LIFE;
    boolean restarted = false;
    if (accepted || otherLife || verdict == IdentityRule.Verdict.TWO_PROCESSES) {
      long now = ports.monotonicNanos();
      restarted =
          lives.heard(
              header.from(), header.fromIncarnation(), header.fromLife(), header.features(), now);
      namesakes.heard(header.from(), header.fromLife(), restarted, now);
    }
    if (accepted) {
      sender = header.from();
      senderRestarted = restarted;
      addressedByLife = header.toLife() != Header.UNKNOWN_LIFE;
      LogPosition promised = LossRule.promisedBy(envelope.message());
      if (!promised.equals(LogPosition.ZERO)) {
        lives.promised(sender, promised);
      }
      return true;
    }
    ports.observer().dropped(header, envelope.message(), verdict);
    if (otherLife && !answers) {
      sender = header.from();
      send(sender, new PeerMessage.OtherLife(state.term()));
    }
    return false;
  }

  /** Another process than the one that is known speaks as a member. */
  public void saidElsewhere(NodeCommand.SaidElsewhere said) {
    Header header = said.header();
    NodeId member = header.from();
    if (header.group().equals(own.group())
        && header.to().equals(self())
        && !member.equals(self())
        && state.configuration().has(member, header.fromIncarnation())) {
      PeerMessage answer = namesakes.heardElsewhere(member, header.fromLife());
      if (answer != null) {
        said.back().accept(new Envelope(headerTo(member, Header.UNKNOWN_LIFE), answer));
      }
    }
  }

  /**
   * Whether both this node and a peer understand it, as far as is known. Heartbeats, and what is
   * not {@linkplain PeerMessage#isOfMembersOnly of members only}, must not need any feature: by
   * these a peer is heard that has been taken back to an older version.
   */
  public boolean isUnderstoodBy(NodeId peer, Feature feature) {
    Member member = state.configuration().member(peer);
    boolean isHeard = member == null || member.incarnation() == lives.incarnationOf(peer);
    return isHeard && feature.isIn(own.features() & lives.featuresOf(peer));
  }

  /** Whether this node understands it; the configuration may have switched it off. */
  public boolean understands(Feature feature) {
    return feature.isIn(own.features());
  }

  /** Who sent the message that is being handled. */
  public NodeId sender() {
    return sender;
  }

  /**
   * Whether the present start of a peer is written down here, so that an older copy of its disk
   * would be found out: what it acknowledges counts only then.
   */
  public boolean knowsStartOf(NodeId peer) {
    return lives.isNumbered(peer);
  }

  /** Tells a peer that has started anew what its earlier starts have promised. */
  public void remind(NodeId peer) {
    LogPosition committed = state.committed();
    LogPosition heard = state.heardCommitted();
    send(
        peer,
        new PeerMessage.Acknowledged(
            state.term(),
            lives.promisedBefore(peer),
            heard.compareTo(committed) > 0 ? heard : committed,
            state.hardState().startOf(peer, lives.incarnationOf(peer)),
            durableHardState().startOf(self(), identity.incarnation())));
  }

  /**
   * Asks the sender, if it has not said so yet, what it knows of earlier starts of this member: it
   * may not have run when this one started, or was cut off.
   *
   * @return true if it was asked, and its answer will count
   */
  public boolean greetUnanswered() {
    boolean mustAsk = ownDisk.mustAsk(sender);
    if (mustAsk) {
      send(sender, new PeerMessage.OtherLife(state.term()));
    }
    return mustAsk && state.configuration().has(sender, senderIncarnation());
  }

  /**
   * The sender has started anew, and has that on its disk.
   *
   * @param number 0: not yet
   */
  public void startKnown(long number) {
    if (number > 0) {
      lives.numbered(sender);
    }
    if (number > state.hardState().startOf(sender, senderIncarnation())) {
      record(new RaftEvent.StartKnown(new MemberStart(sender, senderIncarnation(), number)));
    }
  }

  /** True if that message is of another life of its sender than the one before. */
  public boolean senderRestarted() {
    return senderRestarted;
  }

  /** Whether the sender of that message knew which start of this node it spoke to. */
  public boolean addressedByLife() {
    return addressedByLife;
  }

  /** The start of a peer that messages to it are addressed to; see {@link PeerBootIds}. */
  public long lifeOf(NodeId peer) {
    return lives.of(peer);
  }

  /** The data directory that the sender of that message has. */
  public long senderIncarnation() {
    return lives.incarnationOf(sender);
  }

  // --- whether this node is a member

  /** Tells a peer that this node is a member, if the peer may have missed how it became one. */
  public void introduceTo(NodeId peer) {
    if (!state.configurationPosition().equals(LogPosition.ZERO)) {
      send(peer, new PeerMessage.Introduction(state.term(), state.configurationPosition()));
    }
  }

  /** The sender says that it is a member by the configuration that stands there. */
  public void introduced(LogPosition members) {
    lives.introduced(sender, senderIncarnation(), members);
  }

  /** The leader says that this is a member: its own introduction may not have come. */
  public void vouchedFor(NodeId member, long incarnation) {
    if (!state.configuration().has(member, incarnation)
        && !lives.isIntroduced(member, incarnation, state.configurationPosition())) {
      lives.introduced(member, incarnation, state.configurationPosition());
    }
  }

  /** Another member knows the log to be committed up to here, without this node. */
  public void removed(LogPosition committed) {
    boolean before = isRemoved();
    if (removedAt == null || committed.compareTo(removedAt) > 0) {
      removedAt = committed;
    }
    if (!before && isRemoved() && state.configuration().has(self(), identity.incarnation())) {
      ports.observer().removed();
    }
  }

  /**
   * True if this node was told that it is no member any more, and knows no newer configuration by
   * its own log or a snapshot: one that was admitted anew does.
   */
  public boolean isRemoved() {
    SnapshotDescriptor snapshot = state.snapshot();
    return removedAt != null
        && removedAt.compareTo(state.configurationPosition()) >= 0
        && (snapshot == null || removedAt.compareTo(snapshot.position()) >= 0);
  }

  /** Whether this node may ask for votes. */
  public boolean mayStand() {
    return !isWitness()
        && state.mayStand(self(), identity.incarnation())
        && !isRemoved()
        && !namesakes.isShared();
  }

  /** Why this node is no member; empty if it is one. */
  public String noMember() {
    if (isRemoved()) {
      return "this member was removed from the group; it can be started as a newcomer, with an"
          + " empty data directory";
    }
    if (state.configuration().has(self(), identity.incarnation())) {
      return "";
    }
    return fetch.isUnderWay()
        ? "this node is joining, and fetches a snapshot first"
        : "this node is no member of the group";
  }

  // --- state and journal

  /** Takes over what the journal holds; all of it is durable. */
  public void recovered(NodeState recovered, boolean fresh) {
    state = recovered;
    journal.recovered(recovered.hardState(), recovered.log().lastIndex());
    ownDisk.recovered(fresh);
    snapshots.retention().startsAt(recovered.log().firstIndex());
    applying.restored(recovered.snapshotIndex());
    ports.observer().membersChanged(recovered.configuration());
    contact.owes(Math.max(settings.electionTimeoutNanos(), holdOff.recordedNanos()));
    SnapshotDescriptor snapshot = recovered.snapshot();
    if (snapshot != null) {
      ports.restore(snapshot);
    }
  }

  /** Changed only by {@link #record} and {@link #commitTo}. */
  public NodeState state() {
    return state;
  }

  /** To the journal, and at once into {@link #state} through the one fold. */
  public void record(RaftEvent event) {
    if (event instanceof RaftEvent.SnapshotInstalled) {
      // The log starts anew: nothing that is on disk is this log, until a new batch says so.
      journal.removedAbove(0);
    }
    LogPosition membersBefore = state.configurationPosition();
    state.apply(event);
    if (!state.configurationPosition().equals(membersBefore)) {
      state.configurationsSince(membersBefore).forEach(ports.observer()::membersChanged);
    }
    if (event instanceof RaftEvent.TermAdvanced advanced) {
      outbox.termAdvanced(advanced.term());
      requests.forwards().termOver(contact.matchedIndex());
    } else if (event instanceof RaftEvent.LogTruncated truncated) {
      outbox.truncatedFrom(truncated.fromIndex());
      journal.removedAbove(truncated.fromIndex() - 1);
    } else if (event instanceof RaftEvent.LogCompacted) {
      return; // the journal keeps the descriptor by itself
    }
    journal.add(event, state.hardState());
  }

  /** What a crash now would leave of term and vote. */
  public HardState durableHardState() {
    return journal.durableHardState();
  }

  /** What a crash now would leave of the log, as far as it is still this log. */
  public long durableIndex() {
    return journal.durableIndex();
  }

  /** The write in flight is durable. */
  public void persisted(long ticket) {
    journal.persisted(ticket);
    health.writeEnds();
    outbox.durable(ticket);
    ownDisk.persisted();
  }

  /** All that the handler asked for happens now. */
  public void handlerReturned() {
    answers.leave();
    if (!failed) {
      namesakes.look();
      fetch.look();
      applying.look();
      reads.proceed();
      outbox.flush(ports::transmit); // first: the others' disks are farther away than this one
      if (journal.writeNext()) {
        health.writeBegins();
      }
    }
    ports.handlerReturned();
  }

  /** From now on nothing leaves and nothing is written. */
  public void fail() {
    failed = true;
    outbox.clear();
    journal.stop();
  }

  // --- messages

  /**
   * To another member, in this life's name. A message that promises waits until all that is
   * recorded so far is durable; it is dropped if a new term or a truncation makes it obsolete
   * first.
   */
  public void send(NodeId to, PeerMessage message) {
    outbox.add(
        new Envelope(headerTo(to, lives.of(to)), message),
        journal.newestTicket(),
        journal.durableTicket());
  }

  /** The same to all other members. */
  public void sendToOthers(PeerMessage message) {
    for (NodeId other : state.configuration().others(self())) {
      send(other, message);
    }
  }

  /** To whatever process has this name, in whatever life. */
  public void sendToAnyLife(NodeId to, PeerMessage message) {
    outbox.add(
        new Envelope(headerTo(to, Header.UNKNOWN_LIFE), message),
        journal.durableTicket(),
        journal.durableTicket());
  }

  /**
   * The sender of the present message is answered by its own incarnation: a member that lags may
   * not know the sender, or know it by an earlier data directory.
   */
  private Header headerTo(NodeId to, long life) {
    Member member = state.configuration().member(to);
    long heard = lives.incarnationOf(to);
    long incarnation = member == null || to.equals(sender) ? heard : member.incarnation();
    return new Header(
        own.group(),
        own.from(),
        own.fromIncarnation(),
        own.fromLife(),
        to,
        incarnation,
        incarnation == heard ? life : Header.UNKNOWN_LIFE,
        own.features());
  }

  /** What was promised but has not left is taken back. */
  public void dropMessages() {
    outbox.clear();
  }

  /**
   * The requests of clients that {@link #sender} has forwarded; their outcomes go back there. Those
   * that were here before are dropped.
   */
  public List<ClientRequest> requestsOf(ForwardProposal forward) {
    Header back = headerTo(sender, lives.of(sender));
    List<ClientRequest> requests = new ArrayList<>(forward.requests().size());
    for (Forwarded forwarded : forward.requests()) {
      if (forwardedOnce.isFirst(sender, back.toLife(), forwarded.requestId())) {
        requests.add(
            new ForwardedRequest(
                answers,
                back,
                forward.term(),
                forwarded,
                settings.maxAppendBytes(),
                tracer().heard(RequestTracer.Part.COMMIT, forwarded.trace())));
      }
    }
    return requests;
  }

  public RequestTracer tracer() {
    return ports.tracer();
  }

  /** How requests ended that others have forwarded. */
  public ForwardReplies answers() {
    return answers;
  }

  // --- time and chance

  public void arm(Timeout timer, long afterNanos) {
    ports.arm(timer, afterNanos);
  }

  public void cancel(Timeout timer) {
    ports.cancel(timer);
  }

  /**
   * Read before every decision that depends on time: the process may have been paused since the
   * last one.
   */
  public long monotonicNanos() {
    return ports.monotonicNanos();
  }

  public RandomGenerator random() {
    return ports.random();
  }

  /** A number, above 0, that no earlier round or transfer of this life had. */
  public long nextRound() {
    return ++round;
  }

  // --- the state machine

  /** The newest version that it knows. */
  public int version() {
    return ports.version();
  }

  /**
   * Raises the commit index and hands what is newly committed to the state machine, with the
   * requests that wait for it.
   */
  public void commitTo(long index) {
    if (state.commitTo(index)) {
      applying.advance();
    }
  }

  /**
   * Puts a received snapshot, whose file is durable, in the place of the log and of the state
   * machine's state.
   */
  public void install(SnapshotDescriptor snapshot) {
    record(new RaftEvent.SnapshotInstalled(snapshot));
    requests.forwards().installed(snapshot.position());
    applying.restored(snapshot.index());
    ports.restore(snapshot);
    snapshots.installed(snapshot);
  }

  // --- who looks on

  /** {@link NodePorts#leading}. */
  public void carryOutEffects() {
    ports.carryOutEffects();
  }

  public void leading(@Nullable Leadership leadership) {
    ports.leading(leadership);
    ports.observer().leading(leadership);
  }

  public NodeObserver observer() {
    return ports.observer();
  }

  /**
   * @param leader known in the present term, or null
   * @param reason why there is none
   * @param progress of all members, if this one leads
   */
  public RaftStatus status(
      RaftStatus.Role role, @Nullable NodeId leader, String reason, List<MemberProgress> progress) {
    StoppedApplying stopped = applying.stopped();
    return new RaftStatus(
        identity.group(),
        identity.self(),
        role,
        state.term(),
        leader,
        state.commitIndex(),
        snapshots.appliedIndex(),
        durableIndex(),
        state.log().lastIndex(),
        state.log().firstIndex(),
        state.snapshotIndex(),
        state.configuration(),
        Stream.of(
                namesakes.isShared() ? namesakes.reason() : reason,
                ownDisk.reason(),
                noMember(),
                health.trouble(),
                stopped == null ? "" : stopped.toString(),
                results.trouble())
            .filter(why -> !why.isEmpty())
            .distinct() // without a leader, a removed member's reason is that
            .collect(Collectors.joining("; ")),
        stopped,
        progress,
        autopilot.decision(),
        isRemoved(),
        appliedFreshness.age(),
        applying.version());
  }

  // --- what outlives a role

  /** The newest accepted contact of a leader. */
  public LeaderContact contact() {
    return contact;
  }

  /** For how long this node votes for nobody else after such a contact. */
  public LeaderStickiness holdOff() {
    return holdOff;
  }

  /** Whether this start has the member's newest disk. */
  public StaleDiskCheck ownDisk() {
    return ownDisk;
  }

  /** Whether a member's name is one process, this node's too. */
  public DuplicateProcesses namesakes() {
    return namesakes;
  }

  /** The clients' requests that this node has appended or forwarded. */
  public PendingRequests requests() {
    return requests;
  }

  /** What waits while leadership is handed over. */
  public HeldRequests handOver() {
    return handOver;
  }

  /** What the state machine is given, and where it has stopped. */
  public Applying applying() {
    return applying;
  }

  /** What its commands have resulted in. */
  public ResultHashes results() {
    return results;
  }

  /** Reads that wait for the state to be new enough. */
  public Reads reads() {
    return reads;
  }

  /** Whoever has this entry has all that was answered up to then, by the own clock. */
  public void provenFresh(long index, long atNanos) {
    freshness.proven(index, atNanos);
    appliedFreshness.proven(index, atNanos);
  }

  /** How old the state is at most. */
  public Freshness freshness() {
    return freshness;
  }

  /** The snapshots, and how far the state machine is. */
  public LogCompaction snapshots() {
    return snapshots;
  }

  /** The parts of a snapshot that are being stored. */
  public ArrivingParts arrivingParts() {
    return arrivingParts;
  }

  /** The snapshot that this node fetches from another member. */
  public SnapshotFetch fetch() {
    return fetch;
  }

  /** Those that others fetch from this one. */
  public ServedSnapshots snapshotsGiven() {
    return snapshotsGiven;
  }

  /** What this member does with the others by itself, while it leads. */
  public Autopilot autopilot() {
    return autopilot;
  }

  /** Whether disk and state machine answer. */
  public StallDetector health() {
    return health;
  }
}
