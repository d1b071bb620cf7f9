package io.pekkoraft.role.context;

import io.pekkoraft.api.Leadership;
import io.pekkoraft.log.HardState;
import io.pekkoraft.log.LogPosition;
import io.pekkoraft.log.Member;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.Feature;
import io.pekkoraft.message.Header;
import io.pekkoraft.message.KeyRoom;
import io.pekkoraft.message.NodeCommand.Envelope;
import io.pekkoraft.message.NodeCommand.Timeout;
import io.pekkoraft.message.PeerMessage;
import io.pekkoraft.message.RequestTracer;
import io.pekkoraft.role.NodeObserver;
import io.pekkoraft.rules.AutopilotSettings;
import io.pekkoraft.state.NodeState;
import io.pekkoraft.state.RaftEvent;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * What every part of a member needs: its state, the clock, {@link #record} and {@link #send}. What
 * a handler records and sends takes effect after it has returned, or not at all if it throws.
 *
 * <p>Runs unchanged in production and in simulations, on other {@link NodePorts}; belongs to the
 * node's actor.
 */
public final class NodeContext {
  private final NodeIdentity identity;
  private final RoleSettings settings;
  private final NodePorts ports;
  private final Header own;
  private final JournalWriter journal;
  private final Outbox outbox = new Outbox();
  private final PeerBootIds bootIds = new PeerBootIds();
  private final LeaderContact contact;
  private NodeState state;
  private long round;
  private boolean failed;

  public NodeContext(NodeIdentity identity, RoleSettings settings, NodePorts ports) {
    this.identity = identity;
    this.settings = settings;
    this.ports = ports;
    this.own =
        new Header(
            identity.group(),
            identity.self(),
            identity.incarnation(),
            identity.bootId(),
            identity.self(),
            identity.incarnation(),
            identity.bootId(),
            ports.features());
    this.state = new NodeState(identity.configuration());
    this.journal = new JournalWriter(ports);
    this.contact = new LeaderContact(ports.monotonicNanos(), settings.electionTimeoutNanos());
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

  public RoleSettings settings() {
    return settings;
  }

  // --- state and journal

  /** Takes over what the journal holds; all of it is durable. */
  public void recovered(NodeState recovered) {
    state = recovered;
    journal.recovered(recovered.hardState(), recovered.log().lastIndex());
  }

  /** Its persistent part is changed only by {@link #record}. */
  public NodeState state() {
    return state;
  }

  /** The newest accepted message of a leader. */
  public LeaderContact contact() {
    return contact;
  }

  /** Folds an event into {@link #state} at once, and adds it to the journal's next batch. */
  public void record(RaftEvent event) {
    if (event instanceof RaftEvent.SnapshotInstalled) {
      // The log starts again: nothing that is on disk is this log, until a new batch says so.
      journal.removedAbove(0);
    }
    LogPosition membersBefore = state.configurationPosition();
    state.apply(event);
    if (!state.configurationPosition().equals(membersBefore)) {
      state.configurationsSince(membersBefore).forEach(ports.observer()::membersChanged);
    }
    if (event instanceof RaftEvent.TermAdvanced advanced) {
      outbox.termAdvanced(advanced.term());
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
    outbox.durable(ticket);
  }

  /** Sends the messages that may leave, and begins the next write; true if it began one. */
  public boolean flush() {
    outbox.flush(ports::transmit); // first: the others' disks are farther away than this one
    return journal.writeNext();
  }

  /** What waits to be sent or written is dropped. */
  public void fail() {
    failed = true;
    outbox.clear();
    journal.stop();
  }

  public boolean hasFailed() {
    return failed;
  }

  // --- messages

  /**
   * Sends to the process of a member that was heard last. A message that promises waits until all
   * that is recorded so far is durable; it is dropped if a new term or a truncation makes it
   * obsolete first.
   */
  public void send(NodeId to, PeerMessage message) {
    outbox.add(
        new Envelope(headerTo(to, bootIds.of(to)), message),
        journal.newestTicket(),
        journal.durableTicket());
  }

  /** Sends a message that promises nothing at once, even if the handler fails afterwards. */
  public void sendNow(NodeId to, PeerMessage message) {
    ports.transmit(new Envelope(headerTo(to, bootIds.of(to)), message));
  }

  /** The same as {@link #send}, to all other members. */
  public void sendToOthers(PeerMessage message) {
    for (NodeId other : state.configuration().others(self())) {
      send(other, message);
    }
  }

  /** Sends to any process that has this name, whatever its boot id. */
  public void sendToAnyProcess(NodeId to, PeerMessage message) {
    outbox.add(
        new Envelope(headerTo(to, Header.UNKNOWN_LIFE), message),
        journal.durableTicket(),
        journal.durableTicket());
  }

  /** Takes back the messages that have not left. */
  public void dropMessages() {
    outbox.clear();
  }

  /** A header from this node to itself, with which incoming ones are compared. */
  public Header ownHeader() {
    return own;
  }

  /**
   * The peer that spoke last is addressed by the incarnation that it gave: if this member lags, its
   * configuration may lack that peer, or have it with an earlier data directory.
   */
  public Header headerTo(NodeId to, long bootId) {
    Member member = state.configuration().member(to);
    long heard = bootIds.incarnationOf(to);
    long incarnation = member == null || bootIds.hasSpokenLast(to) ? heard : member.incarnation();
    return new Header(
        own.group(),
        own.from(),
        own.fromIncarnation(),
        own.fromLife(),
        to,
        incarnation,
        incarnation == heard ? bootId : Header.UNKNOWN_LIFE,
        ports.features());
  }

  public PeerBootIds bootIds() {
    return bootIds;
  }

  /** The boot id that messages to a peer are addressed to. */
  public long bootIdOf(NodeId peer) {
    return bootIds.of(peer);
  }

  /**
   * Whether both this node and a peer understand a feature, as far as is known. Heartbeats, and
   * messages that are not {@linkplain PeerMessage#isOfMembersOnly of members only}, must not need
   * any feature: they reach a peer that has been downgraded.
   */
  public boolean isUnderstoodBy(NodeId peer, Feature feature) {
    Member member = state.configuration().member(peer);
    boolean isHeard = member == null || member.incarnation() == bootIds.incarnationOf(peer);
    return isHeard && feature.isIn(ports.features() & bootIds.featuresOf(peer));
  }

  /** Whether the peer was heard, and did not name this feature. */
  public boolean isKnownToLack(NodeId peer, Feature feature) {
    return bootIds.of(peer) != Header.UNKNOWN_LIFE && !feature.isIn(bootIds.featuresOf(peer));
  }

  /** Whether this node understands it; the configuration may have switched it off. */
  public boolean understands(Feature feature) {
    return feature.isIn(ports.features());
  }

  /** {@link NodePorts#keyRoom}. */
  public KeyRoom keyRoom() {
    return ports.keyRoom();
  }

  /** {@link NodePorts#takeElectionTurn}. */
  public boolean takeElectionTurn() {
    return ports.takeElectionTurn();
  }

  /** {@link NodePorts#hasManyElections}. */
  public boolean hasManyElections() {
    return ports.hasManyElections();
  }

  /** {@link NodePorts#isWatched}. */
  public boolean isWatched(NodeId peer) {
    return ports.isWatched(peer);
  }

  // --- time and chance

  /** {@link NodePorts#keepsLease}. */
  public boolean keepsLease() {
    return ports.keepsLease();
  }

  /** {@link NodePorts#sleepAfterNanos}. */
  public long sleepAfterNanos() {
    return ports.sleepAfterNanos();
  }

  /** The autopilot counts how long members answer or are silent, so it needs heartbeats. */
  public boolean maySleep() {
    return sleepAfterNanos() > 0 && settings.autopilot().equals(AutopilotSettings.OFF);
  }

  public void arm(Timeout timer, long afterNanos) {
    ports.arm(timer, afterNanos);
  }

  public void cancel(Timeout timer) {
    ports.cancel(timer);
  }

  /** Read it for every decision: the process may have been paused since the last one. */
  public long monotonicNanos() {
    return ports.monotonicNanos();
  }

  public RandomGenerator random() {
    return ports.random();
  }

  /** A number, above 0, that no earlier round or transfer of this run had. */
  public long nextRound() {
    return ++round;
  }

  // --- the application

  /** The newest version that the state machine knows. */
  public int version() {
    return ports.version();
  }

  /** The newest version that this node may put in force as the leader. */
  public int allowedVersion() {
    return Math.min(ports.version(), ports.allowedVersion());
  }

  /** {@link NodePorts#carryOutEffects}. */
  public void carryOutEffects() {
    ports.carryOutEffects();
  }

  /** {@link NodePorts#leading}. */
  public void leading(@Nullable Leadership leadership) {
    Leadership shown = leadership == null ? null : ports.shown(leadership);
    ports.leading(shown);
    ports.observer().leading(shown);
  }

  public NodeObserver observer() {
    return ports.observer();
  }

  public RequestTracer tracer() {
    return ports.tracer();
  }
}
