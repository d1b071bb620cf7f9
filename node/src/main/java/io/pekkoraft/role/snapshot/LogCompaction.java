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
import io.pekkoraft.message.NodeCommand.TakeSnapshotThrough;
import io.pekkoraft.role.SnapshotWay;
import io.pekkoraft.role.apply.ApplyStall;
import io.pekkoraft.role.apply.Applying;
import io.pekkoraft.role.context.NodeContext;
import io.pekkoraft.role.context.NodePorts;
import io.pekkoraft.state.NodeState;
import io.pekkoraft.state.RaftEvent;
import io.pekkoraft.state.RaftLog;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the log within its {@link LogBudget}: has snapshots taken of what is applied, and drops
 * what they cover (Raft 7).
 */
public final class LogCompaction implements Applying.Listener {

  /**
   * After a failure, while commands are taken all the same: an attempt holds up the state machine.
   */
  private static final int PAUSE_ELECTION_TIMEOUTS = 10;

  /** After a failure while the log is full: commands resume soon after the disk is fixed. */
  private static final int PAUSE_WITHOUT_ROOM_ELECTION_TIMEOUTS = 1;

  private final NodeContext node;
  private final NodePorts ports;
  private final Applying applying;

  private boolean taking;

  /** The snapshot that was begun last holds the entries up to here; 0 after an exception. */
  private long begunIndex;

  private boolean followerCatchesUp;
  private @Nullable Long failedNanos;
  private long takenNanos;
  private long beganNanos;
  private @Nullable SnapshotTaken waitingForJournal;
  private @Nullable SnapshotDescriptor installed;
  private final LogBudget budget;
  private final Retention retention;
  private final StateSize stateSize;
  private final AbsentMembers absent;
  private final StateExport export;
  private final ApplyStall applyStall;

  /** Somebody needs the state of this entry, or of a later one. */
  private long askedFor;

  /** What was asked for here, and is not answered yet. */
  private final List<Wanted> unanswered = new ArrayList<>();

  /**
   * @param index the last entry that the snapshot has to have
   */
  private record Wanted(
      long index, TakeSnapshot asked, boolean releasesOlder, LongConsumer begun, long sinceNanos) {}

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
   * The oldest state to which this member can go back by itself, to leave out a later command;
   * beyond everything if that is not known. A file counts once the log names it. A commit to the
   * state machine's own store cannot be taken back, so it counts from when it is asked for.
   */
  public long oldestStateIndex() {
    long stored = ports.storedIndex();
    long snapshot = node.state().snapshotIndex();
    long asked = Math.max(begunIndex, applying.restoredIndex());
    return stored == Applier.NO_STORE ? snapshot : Math.max(snapshot, Math.max(stored, asked));
  }

  /**
   * The same, as a leader is told. A member that has lost its store must not keep the others from
   * skipping a command: they may be unable to give it a state before.
   */
  public long toldIndex() {
    long oldest = oldestStateIndex();
    return oldest == Applier.UNKNOWN ? node.state().snapshotIndex() : oldest;
  }

  /** What stays on disk for members that catch up. */
  public Retention retention() {
    return retention;
  }

  public AbsentMembers absent() {
    return absent;
  }

  /** {@link NodePorts#readLog}. */
  public void readLog(long firstIndex, long maxBytes) {
    ports.readLog(firstIndex, maxBytes);
  }

  public LogBudget budget() {
    return budget;
  }

  /** Whether the log takes no command until the state machine has written a snapshot. */
  boolean holdsUpCommands() {
    return taking && waitingForJournal == null && !budget.isLeft();
  }

  @Override
  public boolean logHasRoom() {
    return !budget.isExceeded();
  }

  @Override
  public void applied() {
    journalAdvanced();
    takeIfFull();
  }

  /**
   * The state machine threw after this entry: it writes no snapshot, and what it was to restore is
   * not in use.
   */
  @Override
  public void stopped(long index) {
    begunIndex = 0;
    taking = false;
    export.failed();
    if (waitingForJournal != null && waitingForJournal.index() > index) {
      waitingForJournal = null;
    }
    refuse("the state machine failed after entry " + index);
  }

  /**
   * No snapshot was written, and the log goes on growing. One that the state machine has postponed
   * is asked for again when the next entries are applied; one that has failed, after a pause.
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

  /**
   * A follower needs more of the log than the next snapshot would leave: it would need that
   * snapshot.
   */
  public void followerCatchesUp(boolean so) {
    followerCatchesUp = so;
  }

  // --- asked for here

  /** Takes one, unless the newest has all that is applied. */
  public void take(TakeSnapshotThrough take) {
    TakeSnapshot asked = take.request();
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
      if (take.releasesOlder()) {
        export.releaseSilent();
      }
      budget.keepNoneThrough(take.unwantedIndex());
      long index = Math.max(take.leastIndex(), applying.appliedIndex());
      unanswered.add(
          new Wanted(
              Math.max(1, index),
              asked,
              take.releasesOlder(),
              take.begun(),
              node.monotonicNanos()));
      answerWanted();
    }
  }

  /** Nobody gets any more what was asked for. */
  public void refuse(String why) {
    List<Wanted> refused = List.copyOf(unanswered);
    unanswered.clear();
    refused.forEach(one -> one.asked().refused().accept(why));
  }

  private void answerWanted() {
    unanswered.removeIf(
        one -> {
          SnapshotDescriptor newest = answer(one);
          SnapshotDescriptor begun = newest == null ? export.writing() : newest;
          if (begun != null && begun.index() >= one.index()) {
            one.begun().accept(begun.index());
          }
          if (newest != null) {
            one.asked().taken().accept(newest);
          }
          return newest != null;
        });
  }

  private @Nullable SnapshotDescriptor answer(Wanted wanted) {
    SnapshotDescriptor newest = node.state().snapshot();
    if (wanted.releasesOlder() && export.writesBefore(wanted.index())) {
      return null;
    }
    if (!wanted.asked().withState()) {
      return reaching(wanted.index(), newest);
    }
    boolean isUnreadable = newest != null && newest.equals(wanted.asked().unreadable());
    return isUnreadable ? exported(wanted.index()) : reaching(wanted.index());
  }

  // --- when one is taken

  /** Called when entries were applied, and now and then. */
  public void takeIfFull() {
    if (!unanswered.isEmpty()) {
      answerWanted();
    }
    dropCoveredIfCrowded();
    takeIfWanted();
    if ((taking || export.writing() != null || retention.keepsLog()) && cannotWait()) {
      ports.hurrySnapshots(2 * node.settings().electionTimeoutNanos()); // until the next look
    }
  }

  /**
   * Drops entries that the last cut has kept for slow followers, if the room has shrunk since. An
   * idle group takes no further snapshot, and would keep them for good.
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
   * Snapshots give way to requests until the log has used half of its room, or a caller's patience
   * is over. A group that applies nothing may lack the receiver for its majority.
   */
  private boolean cannotWait() {
    long now = node.monotonicNanos();
    for (Wanted wanted : unanswered) {
      if (now - wanted.sinceNanos() >= wanted.asked().patienceNanos()) {
        return true;
      }
    }
    return budget.isHalfUsed() || applyStall.lasts(applying.appliedIndex());
  }

  private void takeIfWanted() {
    NodeState state = node.state();
    if (taking || applying.appliedIndex() <= state.snapshotIndex()) {
      return;
    }
    boolean isAskedFor = askedFor > state.snapshotIndex() && askedFor <= applying.appliedIndex();
    if ((isAskedFor
            || budget.isUnwritable()
            || isDue(state)
            || budget.needsSnapshot(applying.appliedIndex(), followerCatchesUp))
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
   * True if the state of this entry holds a command that is skipped later, or will be once that is
   * committed: a snapshot of it would leave no way back.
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
   * The newest snapshot, for a member that needs the state of this entry or of a later one; null,
   * and one will be taken, if it does not reach so far.
   */
  public @Nullable SnapshotDescriptor reaching(long index) {
    if (applying.isDamaged()) {
      return null; // even an earlier one may share the damaged file
    }
    SnapshotDescriptor newest = node.state().snapshot();
    if (newest != null && (!newest.hasState() || !export.isReadable(newest))) {
      return exported(index);
    }
    SnapshotDescriptor rewritten = export.reaching(node.state().snapshotIndex());
    return reaching(index, rewritten == null ? newest : rewritten);
  }

  private @Nullable SnapshotDescriptor reaching(long index, @Nullable SnapshotDescriptor newest) {
    if (newest != null && newest.index() >= index) {
      return newest;
    }
    askedFor = Math.max(askedFor, index);
    takeIfWanted();
    return null;
  }

  /**
   * The newest snapshot that can be sent; null, and it will be written, if the state machine keeps
   * its state in a store of its own.
   */
  public @Nullable SnapshotDescriptor withState() {
    return reaching(Math.min(retention.baseIndex(), node.state().snapshotIndex()));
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
      begunIndex = applying.handedIndex(); // the state machine works in order
      export.begins(descriptor(state, new SnapshotTaken(begunIndex, "", 0, "")));
      if (export.mayBeList()) {
        ports.takeSnapshotToSend();
      } else {
        ports.takeStreamToSend();
      }
    }
    return ready;
  }

  /** {@link StateExport#isReadable}. */
  boolean isReadable(SnapshotDescriptor snapshot) {
    return export.isReadable(snapshot);
  }

  /** {@link StateExport#writing}. */
  @Nullable SnapshotDescriptor exporting() {
    return export.writing();
  }

  /** {@link NodePorts#capturedBytesWritten}. */
  long capturedBytesWritten() {
    return ports.capturedBytesWritten();
  }

  /** A part of this snapshot could not be read: if it is the newest, another takes its place. */
  void unreadable(SnapshotDescriptor snapshot) {
    export.forget(snapshot);
    if (snapshot.equals(node.state().snapshot())) {
      reaching(snapshot.index() + 1, snapshot);
      exported(snapshot.index()); // if nothing came since: the next commit may need the receiver
    }
  }

  /** {@link NodePorts#readSnapshotPart}. */
  public void readPart(NodeId follower, SnapshotDescriptor snapshot, long offset, int maxBytes) {
    ports.readSnapshotPart(follower, snapshot, offset, maxBytes);
  }

  private boolean mayTry() {
    int pause = budget.isLeft() ? PAUSE_ELECTION_TIMEOUTS : PAUSE_WITHOUT_ROOM_ELECTION_TIMEOUTS;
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
    waitingForJournal = snapshot;
    journalAdvanced();
  }

  /**
   * A received snapshot takes the place of the state alone: once the state machine has read it, it
   * is as if it had written it.
   */
  @Override
  public void received(SnapshotDescriptor snapshot) {
    budget.unwritable("");
    waitingForJournal =
        new SnapshotTaken(
            snapshot.index(), snapshot.file(), snapshot.length(), snapshot.contentHash());
  }

  /**
   * A received snapshot was recorded; the journal is cut once it has that on disk and the state
   * machine has read it: before, it may still have to read the file of an earlier one, which a cut
   * removes.
   */
  void installed(SnapshotDescriptor snapshot) {
    installed = snapshot;
    budget.unwritable("");
    retention.startsAt(snapshot.index() + 1);
  }

  /**
   * A snapshot takes the place of entries only once those are durable here: the journal is cut at a
   * batch it has.
   */
  public void journalAdvanced() {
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
    SnapshotTaken snapshot = waitingForJournal;
    if (snapshot == null) {
      return;
    }
    NodeState state = node.state();
    boolean overtaken = snapshot.index() <= state.snapshotIndex() || holdsSkipped(snapshot.index());
    if (!overtaken && Math.min(node.durableIndex(), applying.appliedIndex()) < snapshot.index()) {
      return;
    }
    waitingForJournal = null;
    taking = false;
    if (!overtaken) {
      compact(state, snapshot);
    }
    takeIfFull(); // the log may have outgrown its room again, and nothing more be applied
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
