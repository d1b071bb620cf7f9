package io.pekkoraft.testkit.engine;

import io.pekkoraft.api.Leadership;
import io.pekkoraft.log.JournalEvent.LogBatch;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.log.SnapshotDescriptor;
import io.pekkoraft.machine.CheckedState.Finding;
import io.pekkoraft.machine.EffectWatch;
import io.pekkoraft.machine.ResultHistory;
import io.pekkoraft.machine.UnreadableCommands;
import io.pekkoraft.message.Bytes;
import io.pekkoraft.message.ClientRequest;
import io.pekkoraft.message.Feature;
import io.pekkoraft.message.KeyRoom;
import io.pekkoraft.message.NodeCommand;
import io.pekkoraft.message.NodeCommand.Envelope;
import io.pekkoraft.message.NodeCommand.Timeout;
import io.pekkoraft.message.PeerMessage.AboutNamesakes;
import io.pekkoraft.message.PeerMessage.Heartbeat;
import io.pekkoraft.message.ReadRequest;
import io.pekkoraft.message.RequestTracer;
import io.pekkoraft.persistence.snapshot.StoredVerdict;
import io.pekkoraft.role.context.DiskOrigin;
import io.pekkoraft.role.context.NodeObserver;
import io.pekkoraft.role.context.NodePorts;
import io.pekkoraft.testkit.Counters;
import io.pekkoraft.testkit.workload.SimulatedState;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * One run of a member, from start to crash. It implements {@link NodePorts} on virtual time, and
 * passes each call to the simulated storage, timers, transport or state machine. After the crash,
 * calls have no effect.
 */
public final class SimulatedProcess implements NodePorts {
  private final Simulator simulation;
  private final SimulatedMember node;
  private final Checks invariants;
  private final long bootId;
  private final long features;
  private final RandomGenerator random;
  private final SimulatedStorage storage;
  private final SimulatedTimers timers;
  private final SimulatedStateMachine machine;
  private final List<ClientRequest> proposed = new ArrayList<>();
  private final @Nullable SimulatedTransport transport;
  private boolean crashed;
  private @Nullable Leadership leadership;

  SimulatedProcess(Simulator simulation, SimulatedMember node, long bootId) {
    this.simulation = simulation;
    this.node = node;
    this.invariants = simulation.invariants();
    this.bootId = bootId;
    this.features = simulation.options().featuresAtNextStart(node);
    this.random = simulation.splitRandom();
    this.storage = new SimulatedStorage(simulation, node, this);
    this.timers = new SimulatedTimers(simulation, node, this);
    this.machine = new SimulatedStateMachine(simulation, node, this);

    boolean isCopy =
        simulation.network().copies().isCopy(node); // a duplicate process has another address
    this.transport =
        simulation.options().usesTransport() && !isCopy
            ? new SimulatedTransport(simulation, node, this)
            : null;
  }

  public long bootId() {
    return bootId;
  }

  boolean hasCrashed() {
    return crashed;
  }

  public SimulatedStorage storage() {
    return storage;
  }

  public SimulatedTimers timers() {
    return timers;
  }

  /** Returns the TCP transport, or null if the process uses only Artery. */
  public @Nullable SimulatedTransport transport() {
    return transport;
  }

  /** Returns the leadership, or null if the member is not the leader. */
  public @Nullable Leadership leadership() {
    return leadership;
  }

  public SimulatedState state() {
    return machine.state();
  }

  public EffectWatch effects() {
    return machine.effects();
  }

  /** Queues a request. The member takes all queued requests as one batch, as in production. */
  public void propose(ClientRequest request) {
    proposed.add(request);
    if (proposed.size() == 1) {
      later(0, new NodeCommand.Proposals(this::draw));
    }
  }

  /** Puts a command into the member's mailbox. */
  public void tell(NodeCommand command) {
    later(0, command);
  }

  private List<ClientRequest> draw() {
    List<ClientRequest> drawn = List.copyOf(proposed);
    proposed.clear();
    return drawn;
  }

  /** Schedules an event for this process. A pause defers the event, and a crash discards it. */
  void later(long afterNanos, Object what) {
    simulation.scheduleAt(simulation.nowNanos() + afterNanos, node, bootId, what);
  }

  void crash() {
    crashed = true;
    storage.crash();
  }

  // --- network

  @Override
  public void transmit(Envelope envelope) {
    if (!crashed) {
      invariants.leaves(node, envelope);
      if (simulation.options().versionsDiffer() && !canBeRead(envelope)) {
        simulation.counters().add(Counters.Kind.DROPPED);
        return;
      }
      if (transport == null || !transport.send(envelope)) {
        simulation.network().send(node, envelope, null);
      }
    }
  }

  /** Returns false if the sender uses a newer message format than the receiver supports. */
  private boolean canBeRead(Envelope envelope) {
    NodeId to = envelope.header().to();
    SimulatedMember reached = simulation.network().copies().reachedBy(node, to);
    SimulatedProcess receiver = reached == null ? null : reached.process();
    return receiver == null
        || envelope.message() instanceof Heartbeat
        || envelope.message() instanceof AboutNamesakes
        || !envelope.message().isOfMembersOnly()
        || Arrays.stream(Feature.values())
            .allMatch(used -> used.isIn(receiver.features) || !node.usesFeatureWith(used, to));
  }

  @Override
  public long features() {
    return features;
  }

  @Override
  public boolean isWatched(NodeId peer) {
    return transport != null && transport.answers(peer);
  }

  @Override
  public long sleepAfterNanos() {
    return simulation.options().sleepAfterNanos();
  }

  // --- storage

  @Override
  public void write(long ticket, LogBatch batch) {
    storage.write(ticket, batch);
  }

  @Override
  public void compact(SnapshotDescriptor snapshot, Kept kept) {
    storage.compact(snapshot, kept);
  }

  @Override
  public void readLog(long firstIndex, long maxBytes) {
    storage.readLog(firstIndex, maxBytes);
  }

  @Override
  public void readSnapshotPart(
      NodeId follower, SnapshotDescriptor snapshot, long offset, int maxBytes) {
    storage.readSnapshotPart(follower, snapshot, offset, maxBytes);
  }

  @Override
  public void storeSnapshotPart(SnapshotDescriptor snapshot, long offset, Bytes bytes) {
    storage.storeSnapshotPart(snapshot, offset, bytes);
  }

  @Override
  public DiskOrigin origin() {
    return node.disk();
  }

  @Override
  public @Nullable StoredVerdict storedVerdict() {
    return storage.readVerdict();
  }

  @Override
  public void storeVerdict(@Nullable StoredVerdict verdict) {
    storage.storeVerdict(verdict);
  }

  // --- time

  @Override
  public void arm(Timeout timer, long afterNanos) {
    timers.arm(timer, afterNanos);
  }

  @Override
  public void cancel(Timeout timer) {
    timers.cancel(timer);
  }

  @Override
  public long timeOfDayMicros() {
    return SimulatedClock.BEGINNING_MICROS + simulation.nowNanos() / 1000;
  }

  @Override
  public long monotonicNanos() {
    return timers.monotonicNanos();
  }

  @Override
  public RandomGenerator random() {
    return random;
  }

  // --- the state machine

  @Override
  public int version() {
    return machine.version();
  }

  @Override
  public String effectTrouble() {
    return "";
  }

  @Override
  public long storedIndex() {
    return machine.storedIndex();
  }

  @Override
  public UnreadableCommands unreadableCommands() {
    return machine.unreadableCommands();
  }

  @Override
  public KeyRoom keyRoom() {
    return machine.keyRoom();
  }

  @Override
  public boolean hasWaiters() {
    return machine.hasWaiters();
  }

  @Override
  public ResultHistory results() {
    return machine.results();
  }

  @Override
  public long storedBytes() {
    return machine.storedBytes();
  }

  public void slowApply(long factor, long longestNanos) {
    machine.slow(factor, longestNanos);
  }

  public void hangStateMachine(boolean hang) {
    machine.hang(hang);
  }

  @Override
  public void apply(List<LogEntry> entries, List<@Nullable ClientRequest> requests) {
    machine.apply(entries, requests);
  }

  @Override
  public void query(List<ReadRequest> reads) {
    machine.query(reads);
  }

  public boolean hasEffects() {
    return machine.hasEffects();
  }

  @Override
  public void carryOutEffects() {
    machine.carryOutEffects();
  }

  @Override
  public void takeSnapshot() {
    machine.takeSnapshot(false);
  }

  @Override
  public void takeSnapshotToSend() {
    machine.takeSnapshot(true);
  }

  @Override
  public void restore(SnapshotDescriptor snapshot) {
    machine.restore(snapshot);
  }

  // --- reports

  @Override
  public void leading(@Nullable Leadership now) {
    if (!crashed) {
      leadership = now;
      invariants.published(node, now);
    }
  }

  @Override
  public NodeObserver observer() {
    return invariants.observerOf(node);
  }

  // --- fixed answers for features that only the full-stack simulation runs

  @Override
  public void heard(Envelope envelope, boolean isLetIn, long committedIndex) {}

  @Override
  public boolean takeElectionTurn() {
    return true;
  }

  @Override
  public boolean hasManyElections() {
    return false;
  }

  @Override
  public boolean keepsLease() {
    return false;
  }

  @Override
  public long logAllowance(long logBytes, int multiple) {
    return Long.MAX_VALUE;
  }

  @Override
  public int agendaVersion() {
    return machine.agendaVersion();
  }

  @Override
  public int allowedVersion() {
    return Integer.MAX_VALUE;
  }

  @Override
  public boolean awaitsStateCheck() {
    return false;
  }

  @Override
  public Finding stateFinding() {
    return Finding.NONE;
  }

  @Override
  public void hurrySnapshots(long forNanos) {}

  @Override
  public long capturedBytesWritten() {
    return 0;
  }

  @Override
  public void handlerReturned() {}

  @Override
  public Leadership shown(Leadership own) {
    return own.shown();
  }

  @Override
  public RequestTracer tracer() {
    return RequestTracer.NONE;
  }
}
