package io.pekkoraft.role.snapshot;

import io.pekkoraft.log.LogEntry;
import io.pekkoraft.log.UnloadRule;
import io.pekkoraft.machine.Applier;
import io.pekkoraft.role.apply.Applying;
import io.pekkoraft.role.context.NodeContext;
import io.pekkoraft.role.context.NodePorts;
import io.pekkoraft.state.RaftLog;
import java.util.List;

/**
 * Limits the size of the log. The heap budget is {@code retained-log-bytes}, and shrinks if the
 * other groups of the process need the memory ({@link NodePorts#logAllowance}). If snapshots are
 * large, applied commands are <em>unloaded</em>, which means that they are kept only on disk
 * ({@link UnloadRule}). They then count towards a separate disk budget. A snapshot is due when
 * either budget is used up.
 */
public final class LogBudget {

  /**
   * The hard limit, as a multiple of the budget. A log reaches it when the member applies entries
   * or writes snapshots too slowly. The log then accepts no more commands, whether from clients or
   * from the leader.
   */
  private static final int MAX_BUDGET_FACTOR = UnloadRule.MAX_BUDGET_FACTOR;

  /** The multiple of the budget up to which a snapshot is postponed for a lagging follower. */
  private static final int LAGGING_FOLLOWER_FACTOR = 3;

  private static final int MAX_ERROR_CHARS = 800;

  private final NodeContext node;
  private final NodePorts ports;
  private final Applying applying;
  private final Retention retention;
  private final StateSize stateSize;
  private final long configuredBytes;
  private final UnloadRule unloading;
  private final DisputedLog disputed;
  private final RepairRateLimit repairLimit = new RepairRateLimit();

  /** The state machine's error from the last snapshot attempt, or an empty string. */
  private String unwritable = "";

  /**
   * Entries up to this index may contain data that has since been erased from the state, so the
   * next compaction must drop them.
   */
  private long unwantedIndex;

  LogBudget(
      NodeContext node,
      NodePorts ports,
      Applying applying,
      Retention retention,
      StateSize stateSize) {
    this.node = node;
    this.ports = ports;
    this.applying = applying;
    this.retention = retention;
    this.stateSize = stateSize;
    this.disputed = new DisputedLog(node, applying.results());
    // The hard limit must not overflow.
    this.configuredBytes =
        Math.min(node.settings().retainedLogBytes(), Long.MAX_VALUE / MAX_BUDGET_FACTOR);
    this.unloading = new UnloadRule(configuredBytes);
  }

  private RaftLog log() {
    return node.state().log();
  }

  /** Returns the hard limit on the log's heap usage, above which commands are refused. */
  public long limitBytes() {
    return heapBytes(MAX_BUDGET_FACTOR);
  }

  /**
   * Returns how much of the log stays in memory after compaction, for slightly lagging followers.
   */
  public long bytesAfterCompaction() {
    return heapBytes(1) / 2;
  }

  /** Returns the given multiple of the current heap budget. */
  private long heapBytes(int rooms) {
    return Math.min(rooms * configuredBytes, ports.logAllowance(log().retainedBytes(), rooms));
  }

  /**
   * Returns the disk budget. It is 0 for a state machine with its own store, whose snapshots are
   * cheap commits.
   */
  long diskBytes() {
    boolean hasStore = ports.storedIndex() != Applier.NO_STORE;
    return hasStore ? 0 : unloading.diskBytes(node.state().snapshot());
  }

  /** Returns whether the log can accept more commands. */
  public boolean hasRoom() {
    return log().retainedBytes() <= limitBytes();
  }

  /**
   * Returns whether the log is full. Unlike {@link #hasRoom}, this also counts the unloaded bytes
   * above the hard limit on disk. The log can pass that limit on a member that has stopped applying
   * entries.
   */
  boolean isExceeded() {
    return !hasRoom()
        || log().retainedBytes() + log().unloadedBytes() - limitBytes()
            > MAX_BUDGET_FACTOR * diskBytes();
  }

  /** Returns whether the log's heap usage is at most half of the hard limit. */
  boolean isHalfEmpty() {
    return log().retainedBytes() <= limitBytes() / 2;
  }

  /**
   * Returns whether the log has reached half of any of its limits: the heap limit, the disk limit,
   * or the limit on the log that is kept for a lagging member.
   */
  boolean isHalfUsed() {
    return !isHalfEmpty()
        || log().unloadedBytes() > MAX_BUDGET_FACTOR / 2 * diskBytes()
        || retention.isScarce();
  }

  /**
   * Returns whether a follower must stop accepting commands, because its unapplied backlog would
   * otherwise grow without bound. Uncommitted entries do not count, because the leader may need
   * this member to commit them.
   *
   * @param stateIsComing see {@link Applying#needsMoreEntries}
   */
  public boolean holdsBack(boolean stateIsComing) {
    boolean fillsHeap =
        !hasRoom() && isWorthASnapshot(node.state().snapshotIndex(), node.state().commitIndex());
    // A follower's limit is higher than the leader's by maxUncommittedBytes. So if snapshots fail
    // on all members, the leader throttles commands before a follower does.
    boolean isFull =
        fillsHeap || fillsDisk() || exceedsKeptLog(node.settings().maxUncommittedBytes());
    return isFull && !applying.needsMoreEntries(stateIsComing);
  }

  // --- while the state machine cannot write its state

  /**
   * @param error the reason why the snapshot failed; empty if the state can be written again
   */
  void unwritable(String error) {
    unwritable = error.substring(0, Math.min(error.length(), MAX_ERROR_CHARS));
  }

  /**
   * Returns whether the state machine's last attempt to write a snapshot has failed. A failed
   * attempt is retried.
   */
  public boolean isUnwritable() {
    return !unwritable.isEmpty();
  }

  /**
   * Returns whether snapshots fail and the log exceeds its limit on disk by more than {@code
   * kept-log-bytes} plus {@code extraBytes}.
   */
  private boolean exceedsKeptLog(long extraBytes) {
    long beyondRooms =
        log().retainedBytes() + log().unloadedBytes() - MAX_BUDGET_FACTOR * diskBytes();
    return isUnwritable()
        && beyondRooms - limitBytes() - extraBytes > node.settings().snapshots().keptLogBytes();
  }

  /**
   * Returns whether the log is full because snapshots fail. Commands are then throttled by {@link
   * RepairRateLimit}.
   */
  public boolean awaitsRepair() {
    return isUnwritable() && (!hasRoom() || exceedsKeptLog(0));
  }

  /** Returns whether a leader that {@link #awaitsRepair} may append a command of this size. */
  public boolean takesForRepair(int bytes) {
    return repairLimit.admits(bytes, node.monotonicNanos());
  }

  /** Returns whether a follower that {@link #holdsBack} may accept these entries anyway. */
  public boolean takesForRepair(List<LogEntry> entries) {
    return isUnwritable() && repairLimit.admits(entries, node.monotonicNanos());
  }

  /** Describes the failure and the remedy; empty if the state can be written. */
  public String trouble() {
    if (!isUnwritable()) {
      return "";
    }
    return "no snapshot can be written, so the log "
        + (awaitsRepair()
            ? "has filled pekko-raft.retained-log-bytes and snapshots.kept-log-bytes, and takes"
                + " only a few commands a second. Pause the other senders, and repeat a command"
                + " that repairs the state until it is taken"
            : "is filling up. Send a command that repairs the state, or correct the code")
        + ". The cause is: "
        + unwritable;
  }

  // --- enforcing the budgets

  /**
   * Returns whether this member has stopped applying entries, and its log exceeds the limit on disk
   * by more than {@code kept-log-bytes}.
   */
  private boolean fillsDisk() {
    return applying.passedOverIndex() > 0
        && log().unloadedBytes() - MAX_BUDGET_FACTOR * diskBytes() - limitBytes()
            > node.settings().snapshots().keptLogBytes();
  }

  /**
   * Returns whether the log is over budget, and a snapshot would free much of it. If most entries
   * are unapplied, a snapshot would only slow the state machine down further. A snapshot also frees
   * little while the log is kept on disk for another member.
   */
  boolean needsSnapshot(long appliedIndex, boolean followerCatchesUp) {
    RaftLog log = log();
    if (log.unloadedBytes() > stateSize.intervalShare() * diskBytes()
        && appliedIndex >= log.unloadedIndex()) {
      boolean isNeeded = followerCatchesUp || retention.keepsLog();
      if (!isNeeded || log.unloadedBytes() > LAGGING_FOLLOWER_FACTOR * diskBytes()) {
        return true;
      }
    }
    return isFull(followerCatchesUp) && isWorthASnapshot(log.base().index(), appliedIndex);
  }

  /** Returns whether snapshots are postponed, as {@link DisputedLog} wants and the heap allows. */
  boolean keepsDisputedLog() {
    return disputed.isKept() && isHalfEmpty();
  }

  private boolean isFull(boolean followerCatchesUp) {
    // Compaction leaves half of the budget in use, so the log grows by the other half between two
    // snapshots. Only that growth is scaled by intervalShare, a fraction that differs between the
    // members so that they take their snapshots at different times.
    double rooms =
        followerCatchesUp ? LAGGING_FOLLOWER_FACTOR : (1 + stateSize.intervalShare()) / 2;
    return log().retainedBytes() > rooms * heapBytes(1);
  }

  /**
   * Returns whether the settings require a snapshot, given the number of entries and the time since
   * the last snapshot.
   */
  boolean isDue(long entries, long nanos) {
    double share = stateSize.intervalShare();
    return node.settings().snapshots().isDue((long) (entries / share), (long) (nanos / share));
  }

  /**
   * Returns whether the log is full, and its budget is reduced because other groups use the memory.
   */
  boolean isCrowdedOut(boolean followerCatchesUp) {
    return heapBytes(1) < configuredBytes && isFull(followerCatchesUp);
  }

  /** Returns whether these entries use enough heap to justify the cost of a snapshot. */
  private boolean isWorthASnapshot(long after, long through) {
    return log().heapBytes(after, through) >= heapBytes(1) / 2;
  }

  /**
   * Removes applied commands from the heap until the hard limit on disk is reached. While the state
   * machine cannot write snapshots, unloading continues beyond that limit. So it does for a {@link
   * DisputedLog}, except with a store, which may hold its uncommitted changes in memory.
   */
  void unload(long appliedIndex) {
    if (log().unloadedBytes() < MAX_BUDGET_FACTOR * diskBytes()
        || (isUnwritable() && !isHalfEmpty())
        || (disputed.isKept() && ports.storedIndex() == Applier.NO_STORE)) {
      node.state().unload(Math.min(appliedIndex, node.durableIndex()), heapBytes(1) / 2);
    }
  }

  /**
   * Unloads committed commands if this follower has stopped applying entries and its log is full.
   * Such a follower cannot shorten its log. It must still accept new entries, because the group may
   * need this follower for a majority.
   */
  public void unloadIfStopped() {
    long passedOver = applying.passedOverIndex();
    if (passedOver > 0 && isExceeded()) {
      node.state().unload(Math.min(passedOver, node.durableIndex()), heapBytes(1) / 2);
    }
  }

  /**
   * Returns the first index to keep after a snapshot. Entries that the snapshot covers are kept as
   * long as the log fits into half of the budget, so that slightly lagging followers need no
   * snapshot.
   */
  long firstIndexToKeep(long snapshotIndex) {
    RaftLog log = log();
    long room = bytesAfterCompaction() - log.heapBytes(snapshotIndex, log.lastIndex());
    long first = snapshotIndex + 1;
    while (first - 1 > Math.max(log.unloadedIndex(), unwantedIndex)
        && room >= log.heapBytes(first - 1)) {
      first--;
      room -= log.heapBytes(first);
    }
    return first;
  }

  void keepNoneThrough(long index) {
    unwantedIndex = Math.max(unwantedIndex, index);
  }
}
