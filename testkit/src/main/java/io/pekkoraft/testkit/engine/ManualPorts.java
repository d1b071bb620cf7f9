package io.pekkoraft.testkit.engine;

import io.pekkoraft.api.Leadership;
import io.pekkoraft.log.JournalEvent.LogBatch;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.log.SnapshotDescriptor;
import io.pekkoraft.machine.Applier;
import io.pekkoraft.machine.ResultHistory;
import io.pekkoraft.machine.UnreadableCommands;
import io.pekkoraft.message.Bytes;
import io.pekkoraft.message.ClientRequest;
import io.pekkoraft.message.Feature;
import io.pekkoraft.message.KeyRoom;
import io.pekkoraft.message.NodeCommand.Envelope;
import io.pekkoraft.message.NodeCommand.Timeout;
import io.pekkoraft.message.RaftRequest;
import io.pekkoraft.message.ReadRequest;
import io.pekkoraft.message.RequestTracer;
import io.pekkoraft.persistence.snapshot.StoredVerdict;
import io.pekkoraft.role.NodeObserver;
import io.pekkoraft.role.context.DiskOrigin;
import io.pekkoraft.role.context.NodePorts;
import io.pekkoraft.testkit.Asked;
import io.pekkoraft.testkit.NodeUnderTest;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The {@link NodePorts} of a {@link NodeUnderTest}. They only record the member's requests, which
 * the test then answers.
 */
public final class ManualPorts implements NodePorts, NodeObserver {

  public record Write(long ticket, LogBatch batch) {}

  public record Applying(List<LogEntry> entries, List<@Nullable ClientRequest> requests) {}

  private final ResultHistory results = new ResultHistory();
  private final RandomGenerator random;
  private final List<Envelope> sent = new ArrayList<>();
  private final Map<Timeout, Long> timers = new EnumMap<>(Timeout.class);
  private final Deque<Applying> applying = new ArrayDeque<>();
  private final List<String> alarms = new ArrayList<>();
  private final List<Asked> asked = new ArrayList<>();
  private @Nullable Write writing;
  private @Nullable Leadership leadership;
  private long nowNanos;

  public ManualPorts(RandomGenerator random) {
    this.random = random;
  }

  public void crash() {
    timers.clear();
    applying.clear();
    writing = null;
    leadership = null;
  }

  public void elapse(long nanos) {
    nowNanos += nanos;
  }

  public List<Envelope> sent() {
    return sent;
  }

  public Map<Timeout, Long> timers() {
    return timers;
  }

  public List<Asked> asked() {
    return asked;
  }

  public List<String> alarms() {
    return alarms;
  }

  public @Nullable Leadership leadership() {
    return leadership;
  }

  public @Nullable Write writing() {
    return writing;
  }

  public Write endWrite() {
    Write ended = writing;
    if (ended == null) {
      throw new IllegalStateException("nothing is being written");
    }
    writing = null;
    return ended;
  }

  public @Nullable Applying nextApplying() {
    return applying.poll();
  }

  // --- calls from the member

  @Override
  public void transmit(Envelope envelope) {
    sent.add(envelope);
  }

  @Override
  public void write(long ticket, LogBatch batch) {
    if (writing != null) {
      throw new IllegalStateException("a second write while one is under way: " + batch);
    }
    writing = new Write(ticket, batch);
  }

  @Override
  public void compact(SnapshotDescriptor snapshot, Kept kept) {
    asked.add(new Asked.Compact(snapshot));
  }

  @Override
  public void readLog(long firstIndex, long maxBytes) {
    asked.add(new Asked.ReadLog(firstIndex, maxBytes));
  }

  @Override
  public void arm(Timeout timer, long afterNanos) {
    timers.put(timer, nowNanos + afterNanos);
  }

  @Override
  public void cancel(Timeout timer) {
    timers.remove(timer);
  }

  @Override
  public long monotonicNanos() {
    return nowNanos;
  }

  @Override
  public RandomGenerator random() {
    return random;
  }

  @Override
  public void apply(List<LogEntry> entries, List<@Nullable ClientRequest> requests) {
    applying.add(new Applying(entries, requests));
  }

  @Override
  public void query(List<ReadRequest> reads) {
    asked.add(new Asked.Query(reads.stream().map(RaftRequest::original).toList()));
  }

  @Override
  public void takeSnapshot() {
    asked.add(new Asked.TakeSnapshot());
  }

  @Override
  public void takeSnapshotToSend() {
    takeSnapshot();
  }

  @Override
  public void takeStreamToSend() {
    takeSnapshotToSend();
  }

  @Override
  public void restore(SnapshotDescriptor snapshot) {
    asked.add(new Asked.Restore(snapshot));
  }

  @Override
  public void readSnapshotPart(
      NodeId follower, SnapshotDescriptor snapshot, long offset, int maxBytes) {
    asked.add(new Asked.ReadPart(follower, snapshot, offset, maxBytes));
  }

  @Override
  public void storeSnapshotPart(SnapshotDescriptor snapshot, long offset, Bytes bytes) {
    asked.add(new Asked.StorePart(snapshot, offset, bytes));
  }

  @Override
  public void leading(@Nullable Leadership now) {
    leadership = now;
  }

  @Override
  public NodeObserver observer() {
    return this;
  }

  @Override
  public void alarm(String what) {
    alarms.add(what);
  }

  // --- fixed answers: the process runs no other group, this group never sleeps when idle, and
  // the state machine has no database of its own

  @Override
  public void heard(Envelope envelope, boolean isLetIn, long committedIndex) {}

  @Override
  public boolean isWatched(NodeId peer) {
    return false;
  }

  @Override
  public boolean takeElectionTurn() {
    return true;
  }

  @Override
  public boolean hasManyElections() {
    return false;
  }

  @Override
  public long sleepAfterNanos() {
    return 0;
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
  public int version() {
    return 1;
  }

  @Override
  public int allowedVersion() {
    return Integer.MAX_VALUE;
  }

  @Override
  public UnreadableCommands unreadableCommands() {
    return UnreadableCommands.IRRELEVANT;
  }

  @Override
  public String effectTrouble() {
    return "";
  }

  @Override
  public long storedIndex() {
    return Applier.NO_STORE;
  }

  @Override
  public KeyRoom keyRoom() {
    return KeyRoom.UNUSED;
  }

  @Override
  public ResultHistory results() {
    return results;
  }

  @Override
  public long storedBytes() {
    return 0;
  }

  @Override
  public boolean awaitsStateCheck() {
    return false;
  }

  @Override
  public DiskOrigin origin() {
    return DiskOrigin.UNKNOWN;
  }

  @Override
  public @Nullable StoredVerdict storedVerdict() {
    return null;
  }

  @Override
  public void storeVerdict(@Nullable StoredVerdict verdict) {}

  @Override
  public String stateFinding() {
    return "";
  }

  @Override
  public long features() {
    return Feature.ALL;
  }

  @Override
  public void carryOutEffects() {}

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
