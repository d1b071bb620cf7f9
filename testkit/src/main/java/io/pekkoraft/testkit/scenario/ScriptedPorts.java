package io.pekkoraft.testkit.scenario;

import io.pekkoraft.api.Leadership;
import io.pekkoraft.log.JournalEvent.LogBatch;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.log.SnapshotDescriptor;
import io.pekkoraft.message.Bytes;
import io.pekkoraft.message.ClientRequest;
import io.pekkoraft.message.KeyRoom;
import io.pekkoraft.message.NodeCommand.Envelope;
import io.pekkoraft.message.NodeCommand.Timeout;
import io.pekkoraft.message.ReadRequest;
import io.pekkoraft.message.RequestTracer;
import io.pekkoraft.role.NodeObserver;
import io.pekkoraft.role.context.NodePorts;
import java.util.List;
import java.util.function.LongUnaryOperator;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Honest ports, but for three things that a script may say: how long the node waits for a leader,
 * what becomes of a message that leaves, and what the clock shows.
 */
final class ScriptedPorts implements NodePorts {
  private final NodePorts honest;
  private final RandomGenerator random;
  private final Predicate<Envelope> leaves;
  private final LongUnaryOperator clock;

  /**
   * @param leaves false if the message has been taken care of
   * @param clock what is shown instead of what the honest clock shows
   */
  ScriptedPorts(
      NodePorts honest,
      RandomGenerator random,
      Predicate<Envelope> leaves,
      LongUnaryOperator clock) {
    this.honest = honest;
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
      honest.transmit(envelope);
    }
  }

  @Override
  public long monotonicNanos() {
    return clock.applyAsLong(honest.monotonicNanos());
  }

  @Override
  public int version() {
    return honest.version();
  }

  @Override
  public long storedIndex() {
    return honest.storedIndex();
  }

  @Override
  public long storedBytes() {
    return honest.storedBytes();
  }

  @Override
  public void write(long ticket, LogBatch batch) {
    honest.write(ticket, batch);
  }

  @Override
  public void compact(SnapshotDescriptor snapshot, Kept kept) {
    honest.compact(snapshot, kept);
  }

  @Override
  public void readLog(long firstIndex, long maxBytes) {
    honest.readLog(firstIndex, maxBytes);
  }

  @Override
  public void arm(Timeout timer, long afterNanos) {
    honest.arm(timer, afterNanos);
  }

  @Override
  public void cancel(Timeout timer) {
    honest.cancel(timer);
  }

  @Override
  public void apply(List<LogEntry> entries, List<@Nullable ClientRequest> requests) {
    honest.apply(entries, requests);
  }

  @Override
  public void query(List<ReadRequest> reads) {
    honest.query(reads);
  }

  @Override
  public void takeSnapshot() {
    honest.takeSnapshot();
  }

  @Override
  public void takeSnapshotToSend() {
    honest.takeSnapshotToSend();
  }

  @Override
  public void takeStreamToSend() {
    honest.takeStreamToSend();
  }

  @Override
  public void restore(SnapshotDescriptor snapshot) {
    honest.restore(snapshot);
  }

  @Override
  public void readSnapshotPart(
      NodeId follower, SnapshotDescriptor snapshot, long offset, int maxBytes) {
    honest.readSnapshotPart(follower, snapshot, offset, maxBytes);
  }

  @Override
  public void storeSnapshotPart(SnapshotDescriptor snapshot, long offset, Bytes bytes) {
    honest.storeSnapshotPart(snapshot, offset, bytes);
  }

  @Override
  public void leading(@Nullable Leadership leadership) {
    honest.leading(leadership);
  }

  @Override
  public NodeObserver observer() {
    return honest.observer();
  }

  @Override
  public void heard(Envelope envelope, boolean isLetIn, long committedIndex) {
    honest.heard(envelope, isLetIn, committedIndex);
  }

  @Override
  public boolean isWatched(NodeId peer) {
    return honest.isWatched(peer);
  }

  @Override
  public boolean takeElectionTurn() {
    return honest.takeElectionTurn();
  }

  @Override
  public boolean hasManyElections() {
    return honest.hasManyElections();
  }

  @Override
  public long sleepAfterNanos() {
    return honest.sleepAfterNanos();
  }

  @Override
  public boolean keepsLease() {
    return honest.keepsLease();
  }

  @Override
  public long logAllowance(long logBytes, int multiple) {
    return honest.logAllowance(logBytes, multiple);
  }

  @Override
  public int allowedVersion() {
    return honest.allowedVersion();
  }

  @Override
  public KeyRoom keyRoom() {
    return honest.keyRoom();
  }

  @Override
  public boolean awaitsStateCheck() {
    return honest.awaitsStateCheck();
  }

  @Override
  public String stateFinding() {
    return honest.stateFinding();
  }

  @Override
  public long features() {
    return honest.features();
  }

  @Override
  public void carryOutEffects() {
    honest.carryOutEffects();
  }

  @Override
  public void hurrySnapshots(long forNanos) {
    honest.hurrySnapshots(forNanos);
  }

  @Override
  public long capturedBytesWritten() {
    return honest.capturedBytesWritten();
  }

  @Override
  public void handlerReturned() {
    honest.handlerReturned();
  }

  @Override
  public Leadership shown(Leadership own) {
    return honest.shown(own);
  }

  @Override
  public RequestTracer tracer() {
    return honest.tracer();
  }
}
