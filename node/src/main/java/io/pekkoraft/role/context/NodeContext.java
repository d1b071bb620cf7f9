package io.pekkoraft.role.context;

import io.pekkoraft.api.Leadership;
import io.pekkoraft.log.HardState;
import io.pekkoraft.log.LogPosition;
import io.pekkoraft.log.Member;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.machine.UnreadableCommands;
import io.pekkoraft.message.Feature;
import io.pekkoraft.message.Header;
import io.pekkoraft.message.KeyRoom;
import io.pekkoraft.message.NodeCommand.Envelope;
import io.pekkoraft.message.NodeCommand.Timeout;
import io.pekkoraft.message.PeerMessage;
import io.pekkoraft.message.RequestTracer;
import io.pekkoraft.rules.AutopilotSettings;
import io.pekkoraft.state.NodeState;
import io.pekkoraft.state.RaftEvent;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The services that all components of a member share: its state, the clock, {@link #record} and
 * {@link #send}. A handler's writes and messages are flushed after it returns, and are discarded if
 * it throws.
 *
 * <p>Production and simulations run the same code, with different {@link NodePorts}. Confined to
 * the member's actor.
 */
public final class NodeContext {
  private final NodeIdentity identity;
  private final RoleSettings settings;
  private final NodePorts ports;
  private final Header own;
  private final LogWriter journal;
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
    this.journal = new LogWriter(ports);
    this.contact = new LeaderContact(ports.monotonicNanos(), settings.electionTimeoutNanos());
  }

  public NodeIdentity identity() {
    return identity;
  }

  public NodeId self() {
    return identity.self();
  }

  /** Returns whether this member is a witness, which stores neither commands nor state. */
  public boolean isWitness() {
    return identity.witness();
  }

  public RoleSettings settings() {
    return settings;
  }

  // --- state and storage

  /** Adopts the state that was read from disk at startup. */
  public void recovered(NodeState recovered) {
    state = recovered;
    journal.recovered(recovered.hardState(), recovered.log().lastIndex());
  }

  /** Returns the member's state. Only {@link #record} may change its persistent part. */
  public NodeState state() {
    return state;
  }

  public LeaderContact contact() {
    return contact;
  }

  /** Applies an event to {@link #state} at once, and adds it to the next batch for the disk. */
  public void record(RaftEvent event) {
    if (event instanceof RaftEvent.SnapshotInstalled) {
      // The snapshot replaces the log, so no entry is durable until the new batch is written.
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
      return; // not added to a batch, because NodePorts.compact stores the snapshot's descriptor
    }
    journal.add(event, state.hardState());
  }

  /** Returns the term and vote that would survive a crash now. */
  public HardState durableHardState() {
    return journal.durableHardState();
  }

  /** Returns the last index of the current log that would survive a crash now. */
  public long durableIndex() {
    return journal.durableIndex();
  }

  /** Marks the write in flight as durable, and releases the messages that waited for it. */
  public void persisted(long ticket) {
    journal.persisted(ticket);
    outbox.durable(ticket);
  }

  /**
   * Sends the messages that are ready, and starts the next write. Returns whether a write was
   * started.
   */
  public boolean flush() {
    outbox.flush(
        ports::transmit); // Send first, because replication takes longer than the local write.
    return journal.writeNext();
  }

  /** Discards all pending messages and writes. */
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
   * Sends a message to a peer, addressed to the peer's most recently seen boot id. A message that
   * makes a promise, such as a vote or an acknowledgement, waits until all events recorded so far
   * are durable. It is dropped if a new term or a truncation makes it obsolete first.
   */
  public void send(NodeId to, PeerMessage message) {
    send(to, message, false);
  }

  /**
   * Like {@link #send(NodeId, PeerMessage)}.
   *
   * @param withTime whether the header tells this member's time of day
   */
  public void send(NodeId to, PeerMessage message, boolean withTime) {
    Header header = headerTo(to, bootIds.of(to));
    outbox.add(
        new Envelope(withTime ? header.at(timeOfDayMicros()) : header, message),
        journal.newestTicket(),
        journal.durableTicket());
  }

  /**
   * Sends a message at once, even if the handler fails afterwards. The message must not depend on
   * durable state.
   */
  public void sendNow(NodeId to, PeerMessage message) {
    ports.transmit(new Envelope(headerTo(to, bootIds.of(to)), message));
  }

  /** Calls {@link #send} for each other member. */
  public void sendToOthers(PeerMessage message) {
    for (NodeId other : state.configuration().others(self())) {
      send(other, message);
    }
  }

  /** Sends a message to any process with this member id, whatever its boot id. */
  public void sendToAnyProcess(NodeId to, PeerMessage message) {
    outbox.add(
        new Envelope(headerTo(to, Header.UNKNOWN_LIFE), message),
        journal.durableTicket(),
        journal.durableTicket());
  }

  /** Discards the messages that have not been sent yet. */
  public void dropMessages() {
    outbox.clear();
  }

  /**
   * Returns a header that names this member as both sender and receiver. Incoming headers are
   * checked against it.
   */
  public Header ownHeader() {
    return own;
  }

  /**
   * Builds the header of a message to a peer. A reply is addressed to the incarnation named in the
   * peer's message, rather than the one in the configuration. The reason is that a lagging member's
   * configuration may omit the peer or list an older incarnation.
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

  /** Returns the boot id to which messages for the peer are addressed. */
  public long bootIdOf(NodeId peer) {
    return bootIds.of(peer);
  }

  /**
   * Returns whether both this member and the peer are known to support a feature. The answer can be
   * outdated if the peer has just been downgraded, or runs twice. Heartbeats can still reach such a
   * peer, and so can the messages about duplicate processes and those that {@linkplain
   * PeerMessage#isOfMembersOnly non-members may send too}. These messages must therefore not
   * require any feature.
   */
  public boolean isUnderstoodBy(NodeId peer, Feature feature) {
    Member member = state.configuration().member(peer);
    boolean isHeard = member == null || member.incarnation() == bootIds.incarnationOf(peer);
    return isHeard && feature.isIn(ports.features() & bootIds.featuresOf(peer));
  }

  /** Returns whether every member is known to support a feature. */
  public boolean isUnderstoodByAll(Feature feature) {
    return understands(feature)
        && state.configuration().others(self()).stream()
            .allMatch(peer -> isUnderstoodBy(peer, feature));
  }

  /** Returns whether the peer has sent a message, and did not advertise this feature. */
  public boolean isKnownToLack(NodeId peer, Feature feature) {
    return bootIds.of(peer) != Header.UNKNOWN_LIFE && !feature.isIn(bootIds.featuresOf(peer));
  }

  /** Returns whether this member supports the feature and has it enabled. */
  public boolean understands(Feature feature) {
    return feature.isIn(ports.features());
  }

  /** See {@link NodePorts#unreadableCommands}. */
  public UnreadableCommands unreadableCommands() {
    return ports.unreadableCommands();
  }

  /** See {@link NodePorts#keyRoom}. */
  public KeyRoom keyRoom() {
    return ports.keyRoom();
  }

  /** See {@link NodePorts#effectTrouble}. */
  public String effectTrouble() {
    return ports.effectTrouble();
  }

  /** See {@link NodePorts#takeElectionTurn}. */
  public boolean takeElectionTurn() {
    return ports.takeElectionTurn();
  }

  /** See {@link NodePorts#hasManyElections}. */
  public boolean hasManyElections() {
    return ports.hasManyElections();
  }

  /** See {@link NodePorts#isWatched}. */
  public boolean isWatched(NodeId peer) {
    return ports.isWatched(peer);
  }

  // --- time and randomness

  /** See {@link NodePorts#keepsLease}. */
  public boolean keepsLease() {
    return ports.keepsLease();
  }

  /** See {@link NodePorts#sleepAfterNanos}. */
  public long sleepAfterNanos() {
    return ports.sleepAfterNanos();
  }

  /**
   * Returns whether the group may sleep, which means that it sends no heartbeats while it is idle.
   * A group with an autopilot never sleeps, because the autopilot needs heartbeats to detect lost
   * members.
   */
  public boolean maySleep() {
    return sleepAfterNanos() > 0 && settings.autopilot().equals(AutopilotSettings.OFF);
  }

  public void arm(Timeout timer, long afterNanos) {
    ports.arm(timer, afterNanos);
  }

  public void cancel(Timeout timer) {
    ports.cancel(timer);
  }

  /**
   * Reads the monotonic clock. Callers must read it again for each decision, because the process
   * may have been paused.
   */
  public long monotonicNanos() {
    return ports.monotonicNanos();
  }

  /** See {@link NodePorts#timeOfDayMicros}. */
  public long timeOfDayMicros() {
    return ports.timeOfDayMicros();
  }

  public RandomGenerator random() {
    return ports.random();
  }

  /**
   * Returns a positive id for a round of requests, such as a pre-vote, or for a leadership
   * transfer. The id is unique until the member restarts.
   */
  public long nextRound() {
    return ++round;
  }

  // --- the application

  /** Returns the newest version that the state machine supports. */
  public int version() {
    return ports.version();
  }

  /** Returns the newest state machine version that this member may activate as leader. */
  public int allowedVersion() {
    return Math.min(ports.version(), ports.allowedVersion());
  }

  /** See {@link NodePorts#agendaVersion}. */
  public int agendaVersion() {
    return ports.agendaVersion();
  }

  /** See {@link NodePorts#carryOutEffects}. */
  public void carryOutEffects() {
    ports.carryOutEffects();
  }

  /** See {@link NodePorts#leading}. */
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
