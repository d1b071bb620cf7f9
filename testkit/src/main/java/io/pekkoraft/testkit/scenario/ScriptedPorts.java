package io.pekkoraft.testkit.scenario;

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
import io.pekkoraft.message.KeyRoom;
import io.pekkoraft.message.NodeCommand.Envelope;
import io.pekkoraft.message.NodeCommand.Timeout;
import io.pekkoraft.message.ReadRequest;
import io.pekkoraft.message.RequestTracer;
import io.pekkoraft.persistence.snapshot.StoredVerdict;
import io.pekkoraft.role.context.DiskOrigin;
import io.pekkoraft.role.context.NodeObserver;
import io.pekkoraft.role.context.NodePorts;
import java.util.List;
import java.util.function.LongUnaryOperator;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Wraps a member's ports, so that a scenario can control its election timeouts, its outgoing
 * messages and its clock.
 */
final class ScriptedPorts implements NodePorts {
  private final NodePorts delegate;
  private final RandomGenerator random;
  private final Predicate<Envelope> leaves;
  private final LongUnaryOperator clock;

  /**
   * @param leaves returns false to suppress an outgoing message
   * @param clock maps the simulator's clock reading to the one that the member sees
   */
  ScriptedPorts(
      NodePorts delegate,
      RandomGenerator random,
      Predicate<Envelope> leaves,
      LongUnaryOperator clock) {
    this.delegate = delegate;
    this.random = random;
    this.leaves = leaves;
    this.clock = clock;
  }

  @Override
  public RandomGenerator random() {
    return random;
  }

  @Override
  public void transmit(Envelope envelope) {
    if (leaves.test(envelope)) {
      delegate.transmit(envelope);
    }
  }

  @Override
  public long timeOfDayMicros() {
    return delegate.timeOfDayMicros();
  }

  @Override
  public long monotonicNanos() {
    return clock.applyAsLong(delegate.monotonicNanos());
  }

  @Override
  public int version() {
    return delegate.version();
  }

  @Override
  public String effectTrouble() {
    return delegate.effectTrouble();
  }

  @Override
  public long storedIndex() {
    return delegate.storedIndex();
  }

  @Override
  public ResultHistory results() {
    return delegate.results();
  }

  @Override
  public long storedBytes() {
    return delegate.storedBytes();
  }

  @Override
  public void write(long ticket, LogBatch batch) {
    delegate.write(ticket, batch);
  }

  @Override
  public void compact(SnapshotDescriptor snapshot, Kept kept) {
    delegate.compact(snapshot, kept);
  }

  @Override
  public void readLog(long firstIndex, long maxBytes) {
    delegate.readLog(firstIndex, maxBytes);
  }

  @Override
  public void arm(Timeout timer, long afterNanos) {
    delegate.arm(timer, afterNanos);
  }

  @Override
  public void cancel(Timeout timer) {
    delegate.cancel(timer);
  }

  @Override
  public void apply(List<LogEntry> entries, List<@Nullable ClientRequest> requests) {
    delegate.apply(entries, requests);
  }

  @Override
  public void query(List<ReadRequest> reads) {
    delegate.query(reads);
  }

  @Override
  public void takeSnapshot() {
    delegate.takeSnapshot();
  }

  @Override
  public void takeSnapshotToSend() {
    delegate.takeSnapshotToSend();
  }

  @Override
  public void restore(SnapshotDescriptor snapshot) {
    delegate.restore(snapshot);
  }

  @Override
  public void readSnapshotPart(
      NodeId follower, SnapshotDescriptor snapshot, long offset, int maxBytes) {
    delegate.readSnapshotPart(follower, snapshot, offset, maxBytes);
  }

  @Override
  public void storeSnapshotPart(SnapshotDescriptor snapshot, long offset, Bytes bytes) {
    delegate.storeSnapshotPart(snapshot, offset, bytes);
  }

  @Override
  public void leading(@Nullable Leadership leadership) {
    delegate.leading(leadership);
  }

  @Override
  public NodeObserver observer() {
    return delegate.observer();
  }

  @Override
  public void heard(Envelope envelope, boolean isLetIn, long committedIndex) {
    delegate.heard(envelope, isLetIn, committedIndex);
  }

  @Override
  public boolean isWatched(NodeId peer) {
    return delegate.isWatched(peer);
  }

  @Override
  public boolean takeElectionTurn() {
    return delegate.takeElectionTurn();
  }

  @Override
  public boolean hasManyElections() {
    return delegate.hasManyElections();
  }

  @Override
  public long sleepAfterNanos() {
    return delegate.sleepAfterNanos();
  }

  @Override
  public boolean keepsLease() {
    return delegate.keepsLease();
  }

  @Override
  public long logAllowance(long logBytes, int multiple) {
    return delegate.logAllowance(logBytes, multiple);
  }

  @Override
  public int agendaVersion() {
    return delegate.agendaVersion();
  }

  @Override
  public int allowedVersion() {
    return delegate.allowedVersion();
  }

  @Override
  public UnreadableCommands unreadableCommands() {
    return delegate.unreadableCommands();
  }

  @Override
  public KeyRoom keyRoom() {
    return delegate.keyRoom();
  }

  @Override
  public boolean hasWaiters() {
    return delegate.hasWaiters();
  }

  @Override
  public boolean awaitsStateCheck() {
    return delegate.awaitsStateCheck();
  }

  @Override
  public DiskOrigin origin() {
    return delegate.origin();
  }

  @Override
  public @Nullable StoredVerdict storedVerdict() {
    return delegate.storedVerdict();
  }

  @Override
  public void storeVerdict(@Nullable StoredVerdict verdict) {
    delegate.storeVerdict(verdict);
  }

  @Override
  public Finding stateFinding() {
    return delegate.stateFinding();
  }

  @Override
  public long features() {
    return delegate.features();
  }

  @Override
  public void carryOutEffects() {
    delegate.carryOutEffects();
  }

  @Override
  public void hurrySnapshots(long forNanos) {
    delegate.hurrySnapshots(forNanos);
  }

  @Override
  public long capturedBytesWritten() {
    return delegate.capturedBytesWritten();
  }

  @Override
  public void handlerReturned() {
    delegate.handlerReturned();
  }

  @Override
  public Leadership shown(Leadership own) {
    return delegate.shown(own);
  }

  @Override
  public RequestTracer tracer() {
    return delegate.tracer();
  }
}
