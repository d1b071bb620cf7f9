package io.pekkoraft.testkit.engine;

import io.pekkoraft.api.Leadership;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.log.JournalEvent.LogBatch;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.log.SnapshotDescriptor;
import io.pekkoraft.log.UnloadRule;
import io.pekkoraft.message.Bytes;
import io.pekkoraft.message.ClientRequest;
import io.pekkoraft.message.Feature;
import io.pekkoraft.message.NodeCommand;
import io.pekkoraft.message.NodeCommand.Envelope;
import io.pekkoraft.message.NodeCommand.Timeout;
import io.pekkoraft.message.PeerMessage.Heartbeat;
import io.pekkoraft.message.ReadRequest;
import io.pekkoraft.persistence.Readmission;
import io.pekkoraft.persistence.RecoveredLog;
import io.pekkoraft.role.NodeObserver;
import io.pekkoraft.role.context.NodePorts;
import io.pekkoraft.testkit.Counters;
import io.pekkoraft.testkit.workload.SimulatedState;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * One run of a member, from start to crash: its ports on virtual time, and the write in flight.
 * After the crash all calls to it do nothing.
 */
public final class SimulatedProcess implements NodePorts {
  private final Simulator simulation;
  private final SimulatedMember node;
  private final Checks invariants;
  private final long bootId;
  private final long features;
  private final RandomGenerator random;
  private final Map<Timeout, EventQueue.Event> timers = new EnumMap<>(Timeout.class);
  private final SimulatedStateMachine machine;
  private final List<ClientRequest> proposed = new ArrayList<>();
  private final @Nullable SimulatedTransport transport;
  private boolean crashed;
  private @Nullable Leadership leadership;

  /** Parts of snapshots are read and stored by one actor. */
  private final TaskQueue parts;

  private @Nullable LogBatch writing;
  private long writingTicket;
  private boolean held;
  private boolean failNext;
  private @Nullable Boolean decided;
  private long slowFactor = 1;
  private long slowestNanos = Long.MAX_VALUE;
  private long lateTimerNanos;

  /** So much later than it is, while it is asked whether a leader was heard long ago. */
  private long aheadNanos;

  SimulatedProcess(Simulator simulation, SimulatedMember node, long bootId) {
    this.simulation = simulation;
    this.node = node;
    this.invariants = simulation.invariants();
    this.bootId = bootId;
    this.features = simulation.featuresAtNextStart(node);
    this.random = simulation.splitRandom();
    this.machine = new SimulatedStateMachine(simulation, node, this);
    this.parts = new TaskQueue(task -> onDisk(simulation.diskLatency(), task));
    boolean isCopy = simulation.network().copies().isCopy(node); // it is not where its member is
    this.transport =
        simulation.usesTransport() && !isCopy
            ? new SimulatedTransport(simulation, node, this)
            : null;
  }

  public long bootId() {
    return bootId;
  }

  boolean hasCrashed() {
    return crashed;
  }

  /** Its connections to the others; null in a run in which there are none. */
  public @Nullable SimulatedTransport transport() {
    return transport;
  }

  /** Null while it does not lead. */
  public @Nullable Leadership leadership() {
    return leadership;
  }

  public SimulatedState state() {
    return machine.state();
  }

  /** Queues a request. The node takes all waiting requests together, as it does in production. */
  public void propose(ClientRequest request) {
    proposed.add(request);
    if (proposed.size() == 1) {
      later(0, new NodeCommand.Proposals(this::draw));
    }
  }

  private List<ClientRequest> draw() {
    List<ClientRequest> drawn = List.copyOf(proposed);
    proposed.clear();
    return drawn;
  }

  /** Does something later, if this process still runs, when the process is not paused. */
  void later(long afterNanos, Object what) {
    simulation.scheduleAt(simulation.nowNanos() + afterNanos, node, bootId, what);
  }

  /** The disk goes on while the process is paused. */
  void onDisk(long afterNanos, Runnable what) {
    simulation.schedule(
        Math.min(afterNanos * slowFactor, slowestNanos),
        () -> {
          if (!crashed) {
            what.run();
          }
        });
  }

  void recover() {
    later(simulation.diskLatency(), (Runnable) this::recovered);
  }

  private void recovered() {
    if (node.disk().hardState().needsReadmission()) {
      invariants.expectFailure(node);
      node.deliver(new NodeCommand.StorageFailed(Readmission.ofLostLog())); // as RecoveryCheck says
      return;
    }
    node.deliver(new NodeCommand.Recovered(unloaded(node.disk().read())));
    invariants.recovered(node);
  }

  /** As the journal's actor gives it. */
  private RecoveredLog unloaded(RecoveredLog log) {
    UnloadRule rule = new UnloadRule(simulation.settings().retainedLogBytes());
    SnapshotDescriptor newest = log.newestSnapshot();
    var batches = log.batches().stream().map(batch -> rule.recovered(newest, batch)).toList();
    return new RecoveredLog(log.founded(), log.snapshot(), batches, log.fresh());
  }

  void crash() {
    crashed = true;
    LogBatch inFlight = writing;
    if (inFlight != null) {
      boolean kept = toss();
      simulation
          .counters()
          .add(kept ? Counters.Kind.WRITE_KEPT_AT_CRASH : Counters.Kind.WRITE_LOST_AT_CRASH);
      if (kept) {
        store(inFlight);
      }
    }
  }

  // --- network

  @Override
  public void transmit(Envelope envelope) {
    if (!crashed) {
      invariants.leaves(node, envelope);
      if (simulation.versionsDiffer() && !canBeRead(envelope)) {
        simulation.counters().add(Counters.Kind.DROPPED);
        return;
      }
      if (transport == null || !transport.send(envelope)) {
        simulation.network().send(node, envelope, null);
      }
    }
  }

  /** To any member that it takes for newer it speaks as an older version cannot, unless it must. */
  private boolean canBeRead(Envelope envelope) {
    NodeId to = envelope.header().to();
    SimulatedMember reached = simulation.network().copies().reachedBy(node, to);
    SimulatedProcess receiver = reached == null ? null : reached.process();
    return receiver == null
        || envelope.message() instanceof Heartbeat
        || !envelope.message().isOfMembersOnly()
        || !node.speaksBy(Feature.RESULTS, to)
        || Feature.RESULTS.isIn(receiver.features);
  }

  @Override
  public long features() {
    return features;
  }

  // --- journal

  @Override
  public void write(long ticket, LogBatch batch) {
    if (writing != null) {
      throw invariants.violation("a second write while one is in flight", node.id() + ": " + batch);
    }
    writing = batch;
    writingTicket = ticket;
    if (simulation.tampering().confirmsEarly()) {
      later(0, new NodeCommand.Persisted(ticket));
    }
    if (!held) {
      startWrite();
    }
  }

  private void startWrite() {
    long ticket = writingTicket;
    onDisk(simulation.diskLatency(), () -> written(ticket));
  }

  private void written(long ticket) {
    LogBatch batch = writing;
    if (batch == null || ticket != writingTicket || held) {
      return;
    }
    writing = null;
    if (node.disk().trouble().full) {
      diskIsFull();
      return;
    }
    if (failNext) {
      simulation.counters().add(Counters.Kind.STORAGE_FAILURE);
      if (toss()) {
        store(batch);
      }
      later(0, new NodeCommand.StorageFailed(new IOException("simulated")));
      return;
    }
    store(batch);
    if (!simulation.tampering().confirmsEarly()) {
      later(0, new NodeCommand.Persisted(ticket));
    }
  }

  private void diskIsFull() {
    invariants.expectFailure(node);
    simulation.counters().add(Counters.Kind.DISK_FULL_HIT);
    later(0, new NodeCommand.StorageFailed(new IOException("simulated: no space left")));
  }

  private void store(LogBatch batch) {
    invariants.stores(node, batch);
    node.disk().add(batch);
    node.stored(batch.hardState());
    tellDisk();
  }

  private void tellDisk() {
    simulation.tell(listener -> listener.diskChanged(node));
  }

  @Override
  public void compact(SnapshotDescriptor snapshot, Kept kept) {
    SimulatedDisk disk = node.disk();
    onDisk(
        simulation.diskLatency(),
        () -> {
          if (disk.keep(snapshot)) {
            tellDisk();
            onDisk(simulation.diskLatency(), () -> afterDescriptor(disk, kept));
          }
        });
  }

  private void afterDescriptor(SimulatedDisk disk, Kept kept) {
    disk.dropReplacedBatches(kept.firstIndex());
    tellDisk();
    onDisk(simulation.diskLatency(), () -> disk.deleteOldFiles(kept.snapshots()));
  }

  @Override
  public void readLog(long firstIndex, long maxBytes) {
    if (firstIndex > node.state().snapshotIndex()) {
      simulation.counters().add(Counters.Kind.UNLOADED_READ);
    }
    onDisk(
        simulation.diskLatency(),
        () ->
            later(
                0, new NodeCommand.LogRead(firstIndex, node.disk().readLog(firstIndex, maxBytes))));
  }

  /** Writes begin no more, and none that has begun ends, until released. */
  public void holdWrites() {
    held = true;
    tellDisk();
  }

  public void releaseWrites() {
    held = false;
    tellDisk();
    if (writing != null) {
      startWrite();
    }
  }

  boolean isWriting() {
    return writing != null;
  }

  /** The next write fails: stored or not, nobody knows. */
  public void failNextWrite() {
    failNext = true;
    invariants.expectFailure(node);
    tellDisk();
  }

  /** A write in flight that does not end well is on the disk, or is not, instead of by chance. */
  public void decideInFlight(boolean stored) {
    decided = stored;
  }

  private boolean toss() {
    return decided == null ? simulation.random().nextBoolean() : decided;
  }

  /**
   * Each access takes so many times as long from now on.
   *
   * @param longestNanos but no longer than this
   */
  public void slowDisk(long factor, long longestNanos) {
    slowFactor = factor;
    slowestNanos = longestNanos;
    tellDisk();
  }

  /** How the disk behaves; empty if it is well. */
  String diskTrouble() {
    return failNext ? "fails" : held ? "held" : slowFactor > 1 ? slowFactor + " times slower" : "";
  }

  @Override
  public int version() {
    return machine.version();
  }

  @Override
  public long storedIndex() {
    return machine.storedIndex();
  }

  // --- time

  @Override
  public void arm(Timeout timer, long afterNanos) {
    if (!crashed) {
      invariants.timerChanged(node, timer);
      long after = node.clock().virtualDuration(afterNanos);
      if (lateTimerNanos > 0) {
        after += simulation.random().nextLong(lateTimerNanos);
        simulation.counters().add(Counters.Kind.TIMER_LATE);
      }
      timers.put(timer, simulation.scheduleAt(simulation.nowNanos() + after, node, bootId, timer));
    }
  }

  @Override
  public void cancel(Timeout timer) {
    invariants.timerChanged(node, timer);
    timers.remove(timer);
  }

  /** A timer's message had to wait and comes now. */
  void waited(Timeout timer, EventQueue.Event earlier, EventQueue.Event now) {
    if (isArmed(earlier, timer)) {
      timers.put(timer, now);
    }
  }

  /** False for a timer that was cancelled or armed again since. */
  boolean isArmed(EventQueue.Event event, Timeout timer) {
    EventQueue.Event armed = timers.get(timer);
    return armed != null && armed.sequence() == event.sequence();
  }

  /**
   * The election timer fires now, for a member that has waited long enough: whether it hears a
   * leader or not. All else that it does, its own vote too, is by the right time.
   */
  public void fireElectionTimer() {
    if (!timers.containsKey(Timeout.ELECTION)) {
      throw new IllegalStateException(node.id() + " has no election timer: it is " + node.kind());
    }
    simulation.listen(
        new SimulationListener() {
          @Override
          public void roleChanged(
              SimulatedMember of, RaftStatus.Role from, RaftStatus.Role to, long term, String why) {
            aheadNanos = of == node ? 0 : aheadNanos;
          }
        });
    later(
        0,
        (Runnable)
            () -> {
              simulation.note(node, "its election timer fires");
              aheadNanos = 4 * simulation.electionTimeoutNanos();
              node.deliver(Timeout.ELECTION);
              aheadNanos = 0;
            });
  }

  /** Timers that are armed from now on fire late. */
  public void delayTimers(long upToNanos) {
    lateTimerNanos = upToNanos;
  }

  @Override
  public long monotonicNanos() {
    return node.localNanos() + aheadNanos;
  }

  @Override
  public RandomGenerator random() {
    return random;
  }

  // --- the state machine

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

  // --- snapshots of others

  @Override
  public void readSnapshotPart(
      NodeId follower, SnapshotDescriptor snapshot, long offset, int maxBytes) {
    parts.add(
        () -> {
          byte[] part = readPart(snapshot, offset, maxBytes);
          later(0, new NodeCommand.SnapshotPartRead(follower, snapshot, offset, new Bytes(part)));
        });
  }

  private byte[] readPart(SnapshotDescriptor snapshot, long offset, int maxBytes) {
    DiskTrouble trouble = node.disk().trouble();
    byte[] bytes = node.disk().file(snapshot.file());
    if (bytes == null || offset >= bytes.length) {
      return new byte[0];
    }
    if (trouble.hidesParts) {
      simulation.counters().add(Counters.Kind.PART_UNREADABLE);
      return new byte[0];
    }
    byte[] part =
        Arrays.copyOfRange(bytes, (int) offset, (int) Math.min(bytes.length, offset + maxBytes));
    if (trouble.flipsParts) {
      simulation.counters().add(Counters.Kind.PART_FLIPPED);
      part[simulation.random().nextInt(part.length)] ^=
          (byte) (1 << simulation.random().nextInt(8));
    }
    return part;
  }

  @Override
  public void storeSnapshotPart(SnapshotDescriptor snapshot, long offset, Bytes bytes) {
    parts.add(
        () -> {
          if (node.disk().trouble().full) {
            diskIsFull();
            return;
          }
          long next = node.disk().receive(snapshot, offset, bytes.array());
          String file = node.disk().receivedFile(snapshot);
          if (file == null && next == snapshot.length()) {
            simulation.counters().add(Counters.Kind.PARTS_REFUSED);
            next = 0; // what was received is not what was announced
          }
          SnapshotDescriptor stored =
              file == null
                  ? snapshot
                  : new SnapshotDescriptor(
                      snapshot.position(),
                      snapshot.chainHash(),
                      snapshot.configuration(),
                      file,
                      snapshot.length(),
                      snapshot.contentHash());
          later(0, new NodeCommand.SnapshotPartStored(stored, next, file != null));
        });
  }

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
}
