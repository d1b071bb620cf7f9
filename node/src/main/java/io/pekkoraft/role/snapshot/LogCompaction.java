package io.pekkoraft.role.snapshot;

import io.pekkoraft.api.StoppedApplying;
import io.pekkoraft.layout.SkippedEntry;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.log.LogPosition;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.log.SnapshotDescriptor;
import io.pekkoraft.machine.Applier;
import io.pekkoraft.machine.SnapshotLaterException;
import io.pekkoraft.machine.UnwritableStateException;
import io.pekkoraft.message.NodeCommand.SnapshotTaken;
import io.pekkoraft.message.NodeCommand.TakeSnapshot;
import io.pekkoraft.role.apply.ApplyStall;
import io.pekkoraft.role.apply.Applying;
import io.pekkoraft.role.context.NodeContext;
import io.pekkoraft.role.context.NodePorts;
import io.pekkoraft.role.context.SnapshotWay;
import io.pekkoraft.state.NodeState;
import io.pekkoraft.state.RaftEvent;
import io.pekkoraft.state.RaftLog;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the log within its {@link LogBudget}, by taking snapshots and dropping the entries that
 * they cover (Raft 7).
 */
public final class LogCompaction implements Applying.Listener {

  /**
   * The retry delay after a failed snapshot. It is long, because each attempt blocks the state
   * machine.
   */
  private static final int PAUSE_ELECTION_TIMEOUTS = 10;

  /** The shorter retry delay while the log is full, so that commands resume soon after a repair. */
  private static final int PAUSE_WITHOUT_ROOM_ELECTION_TIMEOUTS = 1;

  private final NodeContext node;
  private final NodePorts ports;
  private final Applying applying;

  private boolean taking;

  /** The index of the most recently started snapshot, or 0 after the state machine has failed. */
  private long begunIndex;

  private boolean followerCatchesUp;
  private @Nullable Long failedNanos;
  private long takenNanos;
  private long beganNanos;
  private @Nullable SnapshotTaken awaitingCompaction;
  private @Nullable SnapshotDescriptor installed;
  private final LogBudget budget;
  private final Retention retention;
  private final StateSize stateSize;
  private final AbsentMembers absent;
  private final StateExport export;
  private final ApplyStall applyStall;

  /** The highest index for which a snapshot has been requested. */
  private long requestedIndex;

  /** The pending snapshot requests of local callers. */
  private final List<Wanted> unanswered = new ArrayList<>();

  /**
   * @param index the minimum index of the snapshot
   */
  private record Wanted(long index, TakeSnapshot asked, long sinceNanos) {}

  public LogCompaction(NodeContext node, NodePorts ports, Applying applying) {
    this.node = node;
    this.ports = ports;
    this.applying = applying;
    this.retention = new Retention(node, () -> budget().diskBytes());
    this.stateSize = new StateSize(node, ports);
    this.absent = new AbsentMembers(node, stateSize);
    this.budget = new LogBudget(node, ports, applying, retention, stateSize);
    this.export = new StateExport(node, retention);
    this.applyStall = new ApplyStall(node);
    this.takenNanos = ports.monotonicNanos();
  }

  /**
   * Returns the index of the oldest state that this member can restore without a peer, or {@link
   * Applier#UNKNOWN}. To skip a command that it has already applied, the member must roll back to
   * an earlier state, so it can skip only the commands after that index. A new snapshot file raises
   * the index once the log refers to the file. A commit of the state machine's store is
   * irreversible, so the index rises as soon as such a commit is requested.
   */
  public long oldestStateIndex() {
    long stored = ports.storedIndex();
    long snapshot = node.state().snapshotIndex();
    long asked = Math.max(begunIndex, applying.restoredIndex());
    return stored == Applier.NO_STORE ? snapshot : Math.max(snapshot, Math.max(stored, asked));
  }

  /**
   * Returns {@link #oldestStateIndex} for the report to the leader, or the snapshot index if this
   * member has lost its store. Reporting the index as unknown could cause a deadlock. The leader
   * might then refuse to skip a poisoned command until this member has a state, while the peers
   * cannot send it a snapshot until that command is skipped.
   */
  public long reportedStateIndex() {
    long oldest = oldestStateIndex();
    return oldest == Applier.UNKNOWN ? node.state().snapshotIndex() : oldest;
  }

  public Retention retention() {
    return retention;
  }

  public AbsentMembers absent() {
    return absent;
  }

  /** See {@link NodePorts#readLog}. */
  public void readLog(long firstIndex, long maxBytes) {
    ports.readLog(firstIndex, maxBytes);
  }

  public LogBudget budget() {
    return budget;
  }

  /** Returns whether commands are blocked until the state machine has finished a snapshot. */
  boolean holdsUpCommands() {
    return taking && awaitingCompaction == null && !budget.hasRoom();
  }

  @Override
  public boolean logHasRoom() {
    return !budget.isExceeded();
  }

  @Override
  public void applied() {
    compactIfReady();
    takeIfFull();
  }

  /**
   * Cancels all pending snapshot work, because a failed state machine neither writes nor restores
   * snapshots.
   */
  @Override
  public void stopped(long index) {
    begunIndex = 0;
    taking = false;
    export.failed();
    if (awaitingCompaction != null && awaitingCompaction.index() > index) {
      awaitingCompaction = null;
    }
    refuse("the state machine failed after entry " + index);
  }

  /**
   * Called when no snapshot was written. A snapshot that the state machine has postponed is retried
   * when more entries are applied. A failed one is retried after a delay.
   */
  public void notTaken(Throwable cause) {
    if (taking && cause instanceof UnwritableStateException) {
      budget.unwritable(String.valueOf(cause.getMessage()));
      budget.unload(applying.appliedIndex());
    }
    taking = false;
    export.failed();
    if (!(cause instanceof SnapshotLaterException)) {
      node.observer().alarm("cannot write a snapshot, the log is kept: " + cause);
      failedNanos = node.monotonicNanos();
      refuse(String.valueOf(cause.getMessage()));
    }
  }

  /** Sets whether a follower still needs entries that the next snapshot would drop. */
  public void followerCatchesUp(boolean value) {
    followerCatchesUp = value;
  }

  // --- snapshots on request

  /** Takes a snapshot, unless the newest one already covers all applied entries. */
  public void take(TakeSnapshot asked) {
    StoppedApplying stopped = applying.stopped();
    if (node.isWitness()) {
      asked.refused().accept("a witness has no state: ask another member");
    } else if (stopped != null) {
      asked.refused().accept("nothing more is applied here: " + stopped);
    } else if (asked.withState() && applying.isDamaged()) {
      asked.refused().accept(applying.damage());
    } else {
      if (asked.unreadable() != null) {
        unreadable(asked.unreadable());
      }
      if (asked.releasesOlder()) {
        export.releaseSilent();
      }
      budget.keepNoneThrough(asked.unwantedIndex());
      long index = Math.max(asked.leastIndex(), applying.appliedIndex());
      unanswered.add(new Wanted(Math.max(1, index), asked, node.monotonicNanos()));
      answerWanted();
    }
  }

  /** Returns whether this member's state may go to another member or into a backup. */
  boolean mayGiveState() {
    return !applying.results().isContradicted();
  }

  /** Refuses all pending snapshot requests. */
  public void refuse(String why) {
    List<Wanted> refused = List.copyOf(unanswered);
    unanswered.clear();
    refused.forEach(one -> one.asked().refused().accept(why));
  }

  private void answerWanted() {
    unanswered.removeIf(one -> {
      if (one.asked().withState() && !mayGiveState()) {
        one.asked().refused().accept(applying.results().trouble());
        return true;
      }
      SnapshotDescriptor newest = answer(one);
      SnapshotDescriptor begun = newest == null ? export.writing() : newest;
      if (begun != null && begun.index() >= one.index()) {
        one.asked().begun().accept(begun.index());
      }
      if (newest != null) {
        one.asked().taken().accept(newest);
      }
      return newest != null;
    });
  }

  private @Nullable SnapshotDescriptor answer(Wanted wanted) {
    SnapshotDescriptor newest = node.state().snapshot();
    if (wanted.asked().releasesOlder() && export.writesBefore(wanted.index())) {
      return null;
    }
    if (!wanted.asked().withState()) {
      return reaching(wanted.index(), newest);
    }
    boolean isUnreadable = newest != null && newest.equals(wanted.asked().unreadable());
    return isUnreadable ? exported(wanted.index()) : reaching(wanted.index());
  }

  // --- deciding when to take a snapshot

  /** Starts a snapshot if one is due. Called periodically, and after entries are applied. */
  public void takeIfFull() {
    if (!unanswered.isEmpty()) {
      answerWanted();
    }
    dropCoveredIfCrowded();
    takeIfWanted();
    if ((taking || export.writing() != null || retention.keepsLog()) && cannotWait()) {
      ports.hurrySnapshots(2 * node.settings().electionTimeoutNanos()); // lasts until the next call
    }
  }

  /**
   * If the budget has shrunk since the last compaction, drops the entries that were kept for slow
   * followers. An idle group takes no further snapshot, and would otherwise keep them indefinitely.
   */
  private void dropCoveredIfCrowded() {
    SnapshotDescriptor newest = node.state().snapshot();
    if (budget.isCrowdedOut(followerCatchesUp)
        && newest != null
        && newest.index() >= node.state().log().firstIndex()
        && newest.index() <= Math.min(applying.appliedIndex(), node.durableIndex())) {
      node.record(new RaftEvent.LogCompacted(newest, budget.firstIndexToKeep(newest.index())));
    }
  }

  /**
   * Returns whether the rate limit on writing and sending snapshots must be lifted. It is lifted
   * when a caller has waited too long for a snapshot, or the log has used half of its limit. It is
   * also lifted when entries are no longer being applied, because the group may be unable to commit
   * until a lagging member has received a snapshot.
   */
  private boolean cannotWait() {
    long now = node.monotonicNanos();
    for (Wanted wanted : unanswered) {
      if (now - wanted.sinceNanos() >= wanted.asked().patienceNanos()) {
        return true;
      }
    }
    return budget.isHalfUsed() || applyStall.isStalled(applying.appliedIndex());
  }

  private void takeIfWanted() {
    NodeState state = node.state();
    long stored = ports.storedIndex();
    boolean updatesVerdict =
        applying.appliedIndex() >= stored && ports.results().verdictInStore().isOutdated(stored);
    if (taking || (applying.appliedIndex() <= state.snapshotIndex() && !updatesVerdict)) {
      return;
    }
    boolean isAskedFor =
        requestedIndex > state.snapshotIndex() && requestedIndex <= applying.appliedIndex();
    boolean isNeeded =
        !budget.keepsDisputedLog()
            && (isDue(state) || budget.needsSnapshot(applying.appliedIndex(), followerCatchesUp));
    if ((isAskedFor || updatesVerdict || budget.isUnwritable() || isNeeded)
        && mayTake()
        && applying.requestStoreCommit()) {
      taking = true;
      begunIndex = applying.handedIndex();
      beganNanos = node.monotonicNanos();
      ports.takeSnapshot();
    }
  }

  private boolean isDue(NodeState state) {
    return !followerCatchesUp
        && budget.isDue(
            applying.appliedIndex() - state.snapshotIndex(), node.monotonicNanos() - takenNanos);
  }

  private boolean mayTake() {
    return !taking
        && applying.stopped() == null
        && !holdsSkipped(applying.handedIndex())
        && mayTry();
  }

  /**
   * Returns whether the state at this index includes a command that a later entry skips, even if
   * that entry is uncommitted. To skip the command, the member must roll back to an earlier state,
   * and a snapshot at this index would make that impossible.
   */
  private boolean holdsSkipped(long index) {
    for (LogEntry skip : applying.skips()) {
      if (skip.index() > index && SkippedEntry.ofPayload(skip.payload()).index() <= index) {
        return true;
      }
    }
    return false;
  }

  /**
   * Returns the newest snapshot that can be sent, if it covers this index. Otherwise requests one,
   * and returns null.
   */
  @Nullable SnapshotDescriptor reaching(long index) {
    if (applying.isDamaged() || !mayGiveState()) {
      return null; // even an older snapshot may share the damaged file, or the wrong state
    }
    SnapshotDescriptor newest = node.state().snapshot();
    if (newest != null && !newest.hasState()) {
      return exported(index);
    }
    SnapshotDescriptor rewritten = export.reaching(node.state().snapshotIndex());
    return reaching(index, rewritten == null ? newest : rewritten);
  }

  private @Nullable SnapshotDescriptor reaching(long index, @Nullable SnapshotDescriptor newest) {
    if (newest != null && newest.index() >= index) {
      return newest;
    }
    requestedIndex = Math.max(requestedIndex, index);
    takeIfWanted();
    return null;
  }

  private @Nullable SnapshotDescriptor exported(long index) {
    NodeState state = node.state();
    SnapshotDescriptor ready = export.reaching(index);
    if (ready == null
        && export.writing() == null
        && mayTake()
        && !applying.isDamaged()
        && applying.appliedIndex() >= Math.max(index, state.snapshotIndex())
        && applying.requestStoreCommit()) {
      begunIndex = applying.handedIndex(); // the state machine applies queued entries first
      export.begins(descriptor(state, new SnapshotTaken(begunIndex, "", 0, "")));
      ports.takeSnapshotToSend();
    }
    return ready;
  }

  /** See {@link StateExport#writing}. */
  @Nullable SnapshotDescriptor exporting() {
    return export.writing();
  }

  /** See {@link NodePorts#capturedBytesWritten}. */
  long capturedBytesWritten() {
    return ports.capturedBytesWritten();
  }

  /**
   * Called when a part of a snapshot cannot be read. If it is the newest snapshot, a new one is
   * taken.
   */
  void unreadable(SnapshotDescriptor snapshot) {
    export.forget(snapshot);
    if (snapshot.equals(node.state().snapshot())) {
      reaching(snapshot.index() + 1, snapshot);
      // Also rewrite the snapshot at the same index. A newer snapshot needs another committed
      // entry, and the group may be unable to commit one without the member that is waiting for the
      // snapshot.
      exported(snapshot.index());
    }
  }

  /** See {@link NodePorts#readSnapshotPart}. */
  void readPart(NodeId follower, SnapshotDescriptor snapshot, long offset, int maxBytes) {
    ports.readSnapshotPart(follower, snapshot, offset, maxBytes);
  }

  private boolean mayTry() {
    int pause = budget.hasRoom() ? PAUSE_ELECTION_TIMEOUTS : PAUSE_WITHOUT_ROOM_ELECTION_TIMEOUTS;
    long pauseNanos = pause * node.settings().electionTimeoutNanos();
    return failedNanos == null || node.monotonicNanos() - failedNanos >= pauseNanos;
  }

  public void taken(SnapshotTaken snapshot) {
    failedNanos = null;
    budget.unwritable("");
    if (export.ends(snapshot)) {
      answerWanted();
      return;
    }
    node.observer()
        .snapshotMoved(SnapshotWay.TAKEN, snapshot.length(), node.monotonicNanos() - beganNanos);
    awaitingCompaction = snapshot;
    compactIfReady();
  }

  /**
   * Called when a received snapshot replaces the state but not the log. Once it is restored, the
   * log is compacted as after a local snapshot.
   */
  @Override
  public void received(SnapshotDescriptor snapshot) {
    budget.unwritable("");
    awaitingCompaction =
        new SnapshotTaken(
            snapshot.index(), snapshot.file(), snapshot.length(), snapshot.contentHash());
  }

  /**
   * Called when a received snapshot has replaced the log. Compaction waits until the replacement is
   * durable and the snapshot is restored. If it ran earlier, it would delete older snapshot files
   * that the state machine may still have to read.
   */
  void installed(SnapshotDescriptor snapshot) {
    installed = snapshot;
    budget.unwritable("");
    retention.startsAt(snapshot.index() + 1);
  }

  /**
   * Runs any compaction that was waiting. A snapshot may replace entries only once they are
   * durable, because the log on disk can be cut only at a batch that has already been written.
   */
  public void compactIfReady() {
    SnapshotDescriptor received = installed;
    if (received != null
        && node.durableIndex() >= received.index()
        && applying.appliedIndex() >= received.index()) {
      installed = null;
      ports.compact(received, export.cut(received, 0));
    }
    budget.unload(applying.appliedIndex());
    compactTaken();
  }

  private void compactTaken() {
    SnapshotTaken snapshot = awaitingCompaction;
    if (snapshot == null) {
      return;
    }
    NodeState state = node.state();
    boolean overtaken = snapshot.index() <= state.snapshotIndex() || holdsSkipped(snapshot.index());
    if (!overtaken && Math.min(node.durableIndex(), applying.appliedIndex()) < snapshot.index()) {
      return;
    }
    awaitingCompaction = null;
    taking = false;
    if (!overtaken) {
      compact(state, snapshot);
    }
    takeIfFull(); // the log may be over budget again, and no new entry may come to trigger a check
  }

  private void compact(NodeState state, SnapshotTaken taken) {
    takenNanos = node.monotonicNanos();
    SnapshotDescriptor snapshot = descriptor(state, taken);
    long before = size(state.log());
    node.record(new RaftEvent.LogCompacted(snapshot, budget.firstIndexToKeep(taken.index())));
    ports.compact(
        snapshot, export.cut(snapshot, before - size(state.log())).with(absent.keptLog()));
  }

  private static long size(RaftLog log) {
    return log.retainedBytes() + log.unloadedBytes();
  }

  private static SnapshotDescriptor descriptor(NodeState state, SnapshotTaken taken) {
    RaftLog log = state.log();
    return new SnapshotDescriptor(
        new LogPosition(log.termAt(taken.index()), taken.index()),
        log.hashAt(taken.index()),
        state.configurationAt(taken.index()),
        taken.file(),
        taken.length(),
        taken.contentHash());
  }
}
