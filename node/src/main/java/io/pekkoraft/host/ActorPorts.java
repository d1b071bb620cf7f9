package io.pekkoraft.host;

import io.pekkoraft.api.Leadership;
import io.pekkoraft.log.JournalEvent.LogBatch;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.log.SnapshotDescriptor;
import io.pekkoraft.machine.CheckedState.Finding;
import io.pekkoraft.machine.ResultHistory;
import io.pekkoraft.machine.UnreadableCommands;
import io.pekkoraft.message.Bytes;
import io.pekkoraft.message.ClientRequest;
import io.pekkoraft.message.Feature;
import io.pekkoraft.message.KeyRoom;
import io.pekkoraft.message.NodeCommand;
import io.pekkoraft.message.NodeCommand.Envelope;
import io.pekkoraft.message.NodeCommand.Timeout;
import io.pekkoraft.message.ReadRequest;
import io.pekkoraft.message.RequestTracer;
import io.pekkoraft.observe.FlightRecorder;
import io.pekkoraft.persistence.Journal;
import io.pekkoraft.persistence.snapshot.StoredVerdict;
import io.pekkoraft.role.context.DiskOrigin;
import io.pekkoraft.role.context.NodeObserver;
import io.pekkoraft.role.context.NodePorts;
import io.pekkoraft.time.TimeAndChance;
import io.pekkoraft.transport.Transport.Recipient;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;

/**
 * Implements {@link NodePorts} with Pekko. The result of an asynchronous operation arrives as a
 * message to the member's actor.
 */
final class ActorPorts implements NodePorts {
  private final MemberTimers timers;
  private final Peers peers;
  private final Journal journal;
  private final StateMachinePort stateMachine;
  private final ActorRef<Supplier<NodeCommand>> snapshotWriter;
  private final ActorRef<SnapshotPartsActor.Command> snapshotParts;
  private final @Nullable StoredVerdict storedVerdict;
  private final DiskOrigin origin;
  private final SnapshotBudget budget;
  private final SnapshotPace pace;
  private final LogMemory.Share logShare;
  private final TimeAndChance time;
  private final RandomGenerator random;
  private final long features;
  private final SleepPermission sleep;
  private final ActorRef<NodeCommand> self;
  private final IntSupplier allowedVersion;
  private final NodeObserver observer;
  private final RequestTracer tracer;
  private final AtomicReference<@Nullable Leadership> leadership;
  private final FlightRecorder recorder;

  ActorPorts(
      MemberTimers timers,
      Peers peers,
      Journal journal,
      StateMachinePort stateMachine,
      ActorRef<Supplier<NodeCommand>> snapshotWriter,
      ActorRef<SnapshotPartsActor.Command> snapshotParts,
      @Nullable StoredVerdict storedVerdict,
      DiskOrigin origin,
      SnapshotBudget budget,
      SnapshotPace pace,
      LogMemory.Share logShare,
      TimeAndChance time,
      RandomGenerator random,
      long features,
      SleepPermission sleep,
      ActorRef<NodeCommand> self,
      IntSupplier allowedVersion,
      NodeObserver observer,
      RequestTracer tracer,
      AtomicReference<@Nullable Leadership> leadership,
      FlightRecorder recorder) {
    this.timers = timers;
    this.peers = peers;
    this.journal = journal;
    this.stateMachine = stateMachine;
    this.snapshotWriter = snapshotWriter;
    this.snapshotParts = snapshotParts;
    this.storedVerdict = storedVerdict;
    this.origin = origin;
    this.budget = budget;
    this.pace = pace;
    this.logShare = logShare;
    this.time = time;
    this.random = random;
    this.features = features;
    this.sleep = sleep;
    this.self = self;
    this.allowedVersion = allowedVersion;
    this.observer = observer;
    this.tracer = tracer;
    this.leadership = leadership;
    this.recorder = recorder;
  }

  /**
   * Returns the features that this member supports. {@code SLEEP}, which lets an idle group suspend
   * its heartbeats, is omitted if this member is not allowed to sleep. The whole group then stays
   * awake.
   */
  @Override
  public long features() {
    return sleep.isGiven() ? features : Feature.SLEEP.removeFrom(features);
  }

  @Override
  public long sleepAfterNanos() {
    return sleep.afterNanos();
  }

  @Override
  public boolean keepsLease() {
    return sleep.keepsLease();
  }

  @Override
  public Leadership shown(Leadership own) {
    return own.shown(() -> sleep.beforeLeaseCheck(own, self));
  }

  @Override
  public boolean isWatched(NodeId peer) {
    return peers.answers(peer);
  }

  @Override
  public void transmit(Envelope envelope) {
    recorder.sent(envelope);
    Recipient peer = peers.get(envelope.header().to());
    if (peer != null) {
      peer.tell(envelope);
    }
  }

  @Override
  public void heard(Envelope envelope, boolean isLetIn, long committedIndex) {
    recorder.heard(envelope, isLetIn, committedIndex);
  }

  @Override
  public void write(long ticket, LogBatch batch) {
    journal.write(ticket, batch);
  }

  /**
   * Compacts the log. Old snapshot files are deleted only after the new snapshot's descriptor is
   * stored, because recovery may need the previous snapshot until then.
   */
  @Override
  public void compact(SnapshotDescriptor snapshot, Kept kept) {
    snapshotParts.tell(new SnapshotPartsActor.Keep(kept.snapshots()));
    journal.compact(snapshot, kept.firstIndex(), kept.forAbsent());
  }

  @Override
  public void readLog(long firstIndex, long maxBytes) {
    journal.read(firstIndex, maxBytes);
  }

  @Override
  public long logAllowance(long logBytes, int multiple) {
    return logShare.allowance(logBytes, multiple);
  }

  @Override
  public void arm(Timeout timer, long afterNanos) {
    timers.arm(timer, afterNanos);
  }

  @Override
  public boolean hasManyElections() {
    return timers.hasManyElections();
  }

  @Override
  public boolean takeElectionTurn() {
    return timers.takeElectionTurn();
  }

  @Override
  public void cancel(Timeout timer) {
    timers.cancel(timer);
  }

  @Override
  public long timeOfDayMicros() {
    return time.timeOfDayMicros();
  }

  @Override
  public long monotonicNanos() {
    return time.monotonicNanos();
  }

  @Override
  public RandomGenerator random() {
    return random;
  }

  @Override
  public int version() {
    return stateMachine.version();
  }

  @Override
  public int agendaVersion() {
    return stateMachine.agendaVersion();
  }

  @Override
  public int allowedVersion() {
    return allowedVersion.getAsInt();
  }

  @Override
  public long storedIndex() {
    return stateMachine.storedIndex();
  }

  @Override
  public UnreadableCommands unreadableCommands() {
    return stateMachine.unreadableCommands();
  }

  @Override
  public String effectTrouble() {
    return stateMachine.effectTrouble();
  }

  @Override
  public KeyRoom keyRoom() {
    return stateMachine.keyRoom();
  }

  @Override
  public boolean hasWaiters() {
    return stateMachine.hasWaiters();
  }

  @Override
  public ResultHistory results() {
    return stateMachine.results();
  }

  @Override
  public long storedBytes() {
    return stateMachine.storedBytes();
  }

  @Override
  public boolean awaitsStateCheck() {
    return stateMachine.awaitsCheck();
  }

  @Override
  public Finding stateFinding() {
    return stateMachine.finding();
  }

  @Override
  public void apply(List<LogEntry> entries, List<@Nullable ClientRequest> requests) {
    budget.load(time.monotonicNanos());
    stateMachine.ask(new StateMachineActor.Apply(entries, requests));
  }

  @Override
  public void query(List<ReadRequest> reads) {
    budget.load(time.monotonicNanos());
    stateMachine.ask(new StateMachineActor.Query(reads));
  }

  @Override
  public void carryOutEffects() {
    stateMachine.ask(new StateMachineActor.CarryOut());
  }

  @Override
  public void takeSnapshot() {
    stateMachine.ask(new StateMachineActor.TakeSnapshot(snapshotWriter, false));
  }

  @Override
  public void takeSnapshotToSend() {
    stateMachine.ask(new StateMachineActor.TakeSnapshot(snapshotWriter, true));
  }

  @Override
  public DiskOrigin origin() {
    return origin;
  }

  @Override
  public @Nullable StoredVerdict storedVerdict() {
    return storedVerdict;
  }

  @Override
  public void storeVerdict(@Nullable StoredVerdict verdict) {
    snapshotParts.tell(new SnapshotPartsActor.StoreVerdict(verdict));
  }

  @Override
  public long capturedBytesWritten() {
    return pace.writtenBytes();
  }

  @Override
  public void hurrySnapshots(long forNanos) {
    budget.hurry(time.monotonicNanos() + forNanos);
  }

  @Override
  public void restore(SnapshotDescriptor snapshot) {
    stateMachine.ask(new StateMachineActor.Restore(snapshot));
  }

  @Override
  public void handlerReturned() {
    stateMachine.proceed();
  }

  @Override
  public void readSnapshotPart(
      NodeId follower, SnapshotDescriptor snapshot, long offset, int maxBytes) {
    snapshotParts.tell(new SnapshotPartsActor.Read(follower, snapshot, offset, maxBytes));
  }

  @Override
  public void storeSnapshotPart(SnapshotDescriptor snapshot, long offset, Bytes bytes) {
    snapshotParts.tell(new SnapshotPartsActor.Store(snapshot, offset, bytes));
  }

  @Override
  public void leading(@Nullable Leadership now) {
    leadership.set(now);
  }

  @Override
  public RequestTracer tracer() {
    return tracer;
  }

  @Override
  public NodeObserver observer() {
    return observer;
  }
}
