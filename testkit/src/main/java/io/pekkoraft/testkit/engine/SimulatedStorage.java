package io.pekkoraft.testkit.engine;

import io.pekkoraft.log.JournalEvent.LogBatch;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.log.SnapshotDescriptor;
import io.pekkoraft.log.UnloadRule;
import io.pekkoraft.message.Bytes;
import io.pekkoraft.message.NodeCommand;
import io.pekkoraft.persistence.Readmission;
import io.pekkoraft.persistence.RecoveredLog;
import io.pekkoraft.persistence.snapshot.StoredVerdict;
import io.pekkoraft.role.context.NodePorts.Kept;
import io.pekkoraft.testkit.Counters;
import java.io.IOException;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Performs one process's I/O on its {@link SimulatedDisk}: recovery, log writes, compaction and
 * snapshot transfers. It adds latency and the faults that a test injects.
 */
public final class SimulatedStorage {
  private final Simulator simulation;
  private final SimulatedMember node;
  private final SimulatedProcess process;
  private final Checks invariants;

  /** Reads and stores snapshot parts one at a time, like the single actor in production. */
  private final TaskQueue parts;

  private @Nullable LogBatch writing;
  private long writingTicket;
  private boolean held;
  private boolean failNext;
  private @Nullable Boolean decided;
  private @Nullable StoredVerdict newestVerdict;
  private long slowFactor = 1;
  private long slowestNanos = Long.MAX_VALUE;

  SimulatedStorage(Simulator simulation, SimulatedMember node, SimulatedProcess process) {
    this.simulation = simulation;
    this.node = node;
    this.process = process;
    this.invariants = simulation.invariants();
    this.parts = new TaskQueue(task -> onDisk(simulation.options().diskLatency(), task));
  }

  /** Schedules a disk operation, which completes even while the process is paused. */
  void onDisk(long afterNanos, Runnable what) {
    simulation.schedule(
        Math.min(afterNanos * slowFactor, slowestNanos),
        () -> {
          if (!process.hasCrashed()) {
            what.run();
          }
        });
  }

  void recover() {
    process.later(simulation.options().diskLatency(), (Runnable) this::recovered);
  }

  private void recovered() {
    if (node.disk().hardState().needsReadmission()) {
      invariants.expectFailure(node);
      node.deliver(new NodeCommand.StorageFailed(Readmission.ofLostLog())); // as in production
      return;
    }
    node.deliver(new NodeCommand.Recovered(unloaded(node.disk().read())));
    invariants.recovered(node);
  }

  /**
   * Returns the recovered log without the command payloads that the {@link UnloadRule} leaves on
   * disk to save memory. Recovery does the same in production.
   */
  private RecoveredLog unloaded(RecoveredLog log) {
    UnloadRule.Start start = new UnloadRule(simulation.settings().retainedLogBytes()).start();
    SnapshotDescriptor newest = log.newestSnapshot();
    var batches = log.batches().stream().map(batch -> start.recovered(newest, batch)).toList();
    return new RecoveredLog(log.founded(), log.snapshot(), batches, log.fresh());
  }

  /** Decides whether the write that is in flight at the crash is stored or lost. */
  void crash() {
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

  // --- the log

  void write(long ticket, LogBatch batch) {
    if (writing != null) {
      throw invariants.violation("a second write while one is in flight", node.id() + ": " + batch);
    }
    writing = batch;
    writingTicket = ticket;
    if (simulation.tampering().confirmsEarly()) {
      process.later(0, new NodeCommand.Persisted(ticket));
    }
    if (!held) {
      startWrite();
    }
  }

  private void startWrite() {
    long ticket = writingTicket;
    onDisk(simulation.options().diskLatency(), () -> written(ticket));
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
      process.later(0, new NodeCommand.StorageFailed(new IOException("simulated")));
      return;
    }
    store(batch);
    if (!simulation.tampering().confirmsEarly()) {
      process.later(0, new NodeCommand.Persisted(ticket));
    }
  }

  private void diskIsFull() {
    invariants.expectFailure(node);
    simulation.counters().add(Counters.Kind.DISK_FULL_HIT);
    process.later(0, new NodeCommand.StorageFailed(new IOException("simulated: no space left")));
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

  /** Returns whether this process has found a verdict against it, or has asked to store one. */
  public boolean hasVerdict() {
    return newestVerdict != null;
  }

  @Nullable StoredVerdict readVerdict() {
    newestVerdict = node.disk().verdict();
    return newestVerdict;
  }

  /** Stores the verdict after the disk's latency. The newest of several pending changes counts. */
  void storeVerdict(@Nullable StoredVerdict verdict) {
    SimulatedDisk disk = node.disk();
    newestVerdict = verdict;
    onDisk(simulation.options().diskLatency(), () -> disk.verdict(newestVerdict));
  }

  void compact(SnapshotDescriptor snapshot, Kept kept) {
    SimulatedDisk disk = node.disk();
    onDisk(
        simulation.options().diskLatency(),
        () -> {
          if (disk.keep(snapshot)) {
            tellDisk();
            onDisk(simulation.options().diskLatency(), () -> afterDescriptor(disk, kept));
          }
        });
  }

  private void afterDescriptor(SimulatedDisk disk, Kept kept) {
    disk.dropReplacedBatches(kept.firstIndex(), kept.forAbsent());
    tellDisk();
    onDisk(simulation.options().diskLatency(), () -> disk.deleteOldFiles(kept.snapshots()));
  }

  void readLog(long firstIndex, long maxBytes) {
    if (firstIndex > node.state().snapshotIndex()) {
      simulation.counters().add(Counters.Kind.UNLOADED_READ);
    }
    onDisk(
        simulation.options().diskLatency(),
        () ->
            process.later(
                0, new NodeCommand.LogRead(firstIndex, node.disk().readLog(firstIndex, maxBytes))));
  }

  // --- faults

  /** Blocks all log writes, including the one in flight, until {@link #releaseWrites}. */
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

  /** Makes the next write fail. Its data may still reach the disk. */
  public void failNextWrite() {
    failNext = true;
    invariants.expectFailure(node);
    tellDisk();
  }

  /** Sets whether a failed or interrupted write reaches the disk. By default, that is random. */
  public void decideInFlight(boolean stored) {
    decided = stored;
  }

  private boolean toss() {
    return decided == null ? simulation.random().nextBoolean() : decided;
  }

  /** Makes each access {@code factor} times slower, up to {@code longestNanos} per access. */
  public void slowDisk(long factor, long longestNanos) {
    slowFactor = factor;
    slowestNanos = longestNanos;
    tellDisk();
  }

  /** Returns a description of the disk's fault, or an empty string if it is healthy. */
  String diskTrouble() {
    return failNext ? "fails" : held ? "held" : slowFactor > 1 ? slowFactor + " times slower" : "";
  }

  // --- snapshots that are sent and received

  void readSnapshotPart(NodeId follower, SnapshotDescriptor snapshot, long offset, int maxBytes) {
    parts.add(() -> {
      byte[] part = readPart(snapshot, offset, maxBytes);
      process.later(
          0, new NodeCommand.SnapshotPartRead(follower, snapshot, offset, new Bytes(part)));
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

  void storeSnapshotPart(SnapshotDescriptor snapshot, long offset, Bytes bytes) {
    parts.add(() -> {
      if (node.disk().trouble().full) {
        diskIsFull();
        return;
      }
      long next = node.disk().receive(snapshot, offset, bytes.array());
      String file = node.disk().receivedFile(snapshot);
      if (file == null && next == snapshot.length()) {
        simulation.counters().add(Counters.Kind.PARTS_REFUSED);
        next = 0; // the content hash does not match, so start again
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
      process.later(0, new NodeCommand.SnapshotPartStored(stored, next, file != null));
    });
  }
}
