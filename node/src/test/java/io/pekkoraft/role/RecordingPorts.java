package io.pekkoraft.role;

import io.pekkoraft.api.Leadership;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.log.JournalEvent.LogBatch;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.log.SnapshotDescriptor;
import io.pekkoraft.machine.Applier;
import io.pekkoraft.machine.CheckedState.Finding;
import io.pekkoraft.machine.ResultHistory;
import io.pekkoraft.machine.UnreadableCommands;
import io.pekkoraft.machine.UsesAgenda;
import io.pekkoraft.message.Bytes;
import io.pekkoraft.message.ClientRequest;
import io.pekkoraft.message.Feature;
import io.pekkoraft.message.Header;
import io.pekkoraft.message.KeyRoom;
import io.pekkoraft.message.NodeCommand.Envelope;
import io.pekkoraft.message.NodeCommand.Timeout;
import io.pekkoraft.message.PeerMessage;
import io.pekkoraft.message.ReadRequest;
import io.pekkoraft.message.RequestTracer;
import io.pekkoraft.persistence.snapshot.StoredVerdict;
import io.pekkoraft.role.context.CommandTimes;
import io.pekkoraft.role.context.DiskOrigin;
import io.pekkoraft.role.context.NodeObserver;
import io.pekkoraft.role.context.NodePorts;
import io.pekkoraft.role.context.SnapshotWay;
import io.pekkoraft.rules.IdentityRule;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * An implementation of {@link NodePorts} that records a member's calls and does nothing else. The
 * clock moves only when a test advances it. The test kit's implementation cannot be used here,
 * because the test kit depends on this module.
 */
public final class RecordingPorts implements NodePorts, NodeObserver {
  private @Nullable Leadership leadership;

  boolean hasManyElections;
  boolean waitsForTurn;
  public int agendaVersion = UsesAgenda.NEVER;
  public long timeOfDayAtZeroMicros;

  @Override
  public boolean hasManyElections() {
    return hasManyElections;
  }

  @Override
  public boolean takeElectionTurn() {
    return !waitsForTurn;
  }

  /** Returns the published lease, or null if there is none. */
  public @Nullable Leadership leadership() {
    return leadership;
  }

  public record Write(long ticket, LogBatch batch) {}

  public record Part(SnapshotDescriptor snapshot, long offset, int maxBytes) {}

  final List<Envelope> sent = new ArrayList<>();
  public final List<Write> writes = new ArrayList<>();
  public final Map<Timeout, Long> timers = new EnumMap<>(Timeout.class);
  public final List<LogEntry> applied = new ArrayList<>();
  public final List<@Nullable ClientRequest> appliedRequests = new ArrayList<>();
  public final List<ClientRequest> queried = new ArrayList<>();
  public final List<SnapshotDescriptor> restored = new ArrayList<>();
  public final List<SnapshotDescriptor> compacted = new ArrayList<>();
  public final List<Long> logRead = new ArrayList<>();
  public final List<Part> partsRead = new ArrayList<>();
  public final List<Part> partsStored = new ArrayList<>();
  public final List<IdentityRule.Verdict> dropped = new ArrayList<>();
  public final List<NodeId> fetchedFrom = new ArrayList<>();
  public final List<Long> resumedAt = new ArrayList<>();
  public final List<SnapshotWay> moved = new ArrayList<>();
  public final List<String> alarms = new ArrayList<>();
  final List<RaftStatus.Role> roles = new ArrayList<>();
  public final List<CommandTimes> timed = new ArrayList<>();
  private final ResultHistory results = new ResultHistory();
  private final Random random = new Random(7);
  public @Nullable Kept kept;
  public int snapshotsAskedFor;
  public long capturedBytesWritten;
  private @Nullable Long hurriedUntil;
  public int carried;

  /** The log's share of the heap budget of the process. */
  public long logAllowance = Long.MAX_VALUE / 4;

  public long now;
  public KeyRoom keyRoom = KeyRoom.UNUSED;
  public boolean hasWaiters;

  public RecordingPorts(long now) {
    this.now = now;
  }

  @Override
  public void transmit(Envelope envelope) {
    sent.add(envelope);
  }

  @Override
  public void write(long ticket, LogBatch batch) {
    writes.add(new Write(ticket, batch));
  }

  @Override
  public void compact(SnapshotDescriptor snapshot, Kept kept) {
    compacted.add(snapshot);
    this.kept = kept;
  }

  @Override
  public void carryOutEffects() {
    carried++;
  }

  @Override
  public void readLog(long firstIndex, long maxBytes) {
    logRead.add(firstIndex);
  }

  @Override
  public long logAllowance(long logBytes, int multiple) {
    return multiple * logAllowance;
  }

  @Override
  public void arm(Timeout timer, long afterNanos) {
    timers.put(timer, now + afterNanos);
  }

  @Override
  public void cancel(Timeout timer) {
    timers.remove(timer);
  }

  @Override
  public long timeOfDayMicros() {
    return timeOfDayAtZeroMicros + now / 1000;
  }

  @Override
  public long monotonicNanos() {
    return now;
  }

  @Override
  public RandomGenerator random() {
    return random;
  }

  @Override
  public void apply(List<LogEntry> entries, List<@Nullable ClientRequest> requests) {
    applied.addAll(entries);
    appliedRequests.addAll(requests);
  }

  @Override
  public void query(List<ReadRequest> reads) {
    queried.addAll(reads);
  }

  @Override
  public void takeSnapshot() {
    snapshotsAskedFor++;
  }

  @Override
  public void hurrySnapshots(long forNanos) {
    hurriedUntil = now + forNanos;
  }

  @Override
  public long capturedBytesWritten() {
    return capturedBytesWritten;
  }

  public boolean snapshotsHurry() {
    return hurriedUntil != null && hurriedUntil - now > 0;
  }

  @Override
  public void takeSnapshotToSend() {
    takeSnapshot();
  }

  @Override
  public void restore(SnapshotDescriptor snapshot) {
    if (leadership != null) {
      throw new IllegalStateException(
          "a snapshot is restored while the leader's lease still allows reads: " + leadership);
    }
    restored.add(snapshot);
  }

  @Override
  public void readSnapshotPart(
      NodeId follower, SnapshotDescriptor snapshot, long offset, int maxBytes) {
    partsRead.add(new Part(snapshot, offset, maxBytes));
  }

  @Override
  public void storeSnapshotPart(SnapshotDescriptor snapshot, long offset, Bytes bytes) {
    partsStored.add(new Part(snapshot, offset, bytes.length()));
  }

  @Override
  public void leading(@Nullable Leadership now) {
    leadership = now;
  }

  @Override
  public void fetches(SnapshotDescriptor snapshot, NodeId from) {
    fetchedFrom.add(from);
  }

  @Override
  public void snapshotMoved(SnapshotWay way, long bytes, long nanos) {
    moved.add(way);
  }

  @Override
  public NodeObserver observer() {
    return this;
  }

  @Override
  public void dropped(Header header, PeerMessage message, IdentityRule.Verdict verdict) {
    dropped.add(verdict);
  }

  @Override
  public KeyRoom keyRoom() {
    return keyRoom;
  }

  @Override
  public boolean hasWaiters() {
    return hasWaiters;
  }

  @Override
  public void resumesFetch(SnapshotDescriptor snapshot, long storedBytes) {
    resumedAt.add(storedBytes);
  }

  @Override
  public void commandTimed(CommandTimes times) {
    timed.add(times);
  }

  @Override
  public void alarm(String what) {
    alarms.add(what);
  }

  @Override
  public void roleChanged(RaftStatus.Role from, RaftStatus.Role to, long term, String reason) {
    roles.add(to);
  }

  // --- fixed answers

  @Override
  public void heard(Envelope envelope, boolean accepted, long committedIndex) {}

  @Override
  public boolean isWatched(NodeId peer) {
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
  public int version() {
    return 1;
  }

  @Override
  public int agendaVersion() {
    return agendaVersion;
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
  public Finding stateFinding() {
    return Finding.NONE;
  }

  @Override
  public long features() {
    return Feature.ALL;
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
