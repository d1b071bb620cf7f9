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
 * How large the log may be. Its room in the heap is {@code retained-log-bytes}, or less if the
 * other groups of the process leave less ({@link NodePorts#logAllowance}). Above a large snapshot
 * it has a room on disk too ({@link UnloadRule}). A snapshot is due when either is full.
 */
public final class LogBudget {

  /**
   * A log in memory that outgrows its room by this factor, because applying or snapshots lag, takes
   * no more commands: neither a leader's from clients, nor a follower's from its leader.
   */
  private static final int MAX_ROOMS = UnloadRule.MAX_ROOMS;

  /** So many of them are used before the next snapshot while a follower needs the last one. */
  private static final int ROOMS_FOR_FOLLOWERS = 3;

  private static final int MOST_ERROR_CHARS = 800;

  private final NodeContext node;
  private final NodePorts ports;
  private final Applying applying;
  private final Retention retention;
  private final StateSize stateSize;
  private final long configuredBytes;
  private final UnloadRule unloading;
  private final Trickle trickle = new Trickle();

  /** What the state machine threw at its last snapshot; empty if it has not. */
  private String unwritable = "";

  /** Entries up to this one hold erased data, and leave the log at its next cut. */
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
    // The size of all rooms together must not overflow.
    this.configuredBytes = Math.min(node.settings().retainedLogBytes(), Long.MAX_VALUE / MAX_ROOMS);
    this.unloading = new UnloadRule(configuredBytes);
  }

  private RaftLog log() {
    return node.state().log();
  }

  /** So much of the log may be in memory while commands are taken. */
  public long mostBytes() {
    return heapBytes(MAX_ROOMS);
  }

  /** So much of the log stays in memory when it is cut, for followers that are a little behind. */
  public long bytesAfterCut() {
    return heapBytes(1) / 2;
  }

  /** The size of so many rooms in the heap, at present. */
  private long heapBytes(int rooms) {
    return Math.min(rooms * configuredBytes, ports.logAllowance(log().retainedBytes(), rooms));
  }

  /** {@link UnloadRule#diskBytes}. A store of the state machine's own commits at little cost. */
  long diskBytes() {
    boolean hasStore = ports.storedIndex() != Applier.NO_STORE;
    return hasStore ? 0 : unloading.diskBytes(node.state().snapshot());
  }

  /** Whether the log may take more commands. */
  public boolean isLeft() {
    return log().retainedBytes() <= mostBytes();
  }

  /** Whether the log is full, or would be if a stopped member had not unloaded its commands. */
  boolean isExceeded() {
    return !isLeft()
        || log().retainedBytes() + log().unloadedBytes() - mostBytes() > MAX_ROOMS * diskBytes();
  }

  /** Whether it takes at most half of what it may. */
  boolean isHalfEmpty() {
    return log().retainedBytes() <= mostBytes() / 2;
  }

  /** Whether it takes half of one of its rooms: in the heap, on disk, or for another member. */
  boolean isHalfUsed() {
    return !isHalfEmpty()
        || log().unloadedBytes() > MAX_ROOMS / 2 * diskBytes()
        || retention.isScarce();
  }

  /**
   * Whether a follower takes no more commands from its leader: its state machine has to get on, or
   * what it has yet to apply would fill the memory. Uncommitted entries are no reason: it may take
   * this member to commit them.
   *
   * @param stateIsComing see {@link Applying#needsMoreEntries}
   */
  public boolean holdsBack(boolean stateIsComing) {
    boolean fillsHeap =
        !isLeft() && isWorthASnapshot(node.state().snapshotIndex(), node.state().commitIndex());
    // A leader that cannot write its state either has slowed down before its followers do.
    boolean isFull =
        fillsHeap || fillsDisk() || keepsMoreThanAllowed(node.settings().maxUncommittedBytes());
    return isFull && !applying.needsMoreEntries(stateIsComing);
  }

  // --- while the state machine cannot write its state

  /**
   * @param error empty if the state can be written again
   */
  void unwritable(String error) {
    unwritable = error.substring(0, Math.min(error.length(), MOST_ERROR_CHARS));
  }

  /**
   * Whether the last snapshot has failed in the state machine. It is then tried again and again.
   */
  public boolean isUnwritable() {
    return !unwritable.isEmpty();
  }

  /** The log may take as much more of the disk as the log for an absent member may. */
  private boolean keepsMoreThanAllowed(long extraBytes) {
    long beyondRooms = log().retainedBytes() + log().unloadedBytes() - MAX_ROOMS * diskBytes();
    return isUnwritable()
        && beyondRooms - mostBytes() - extraBytes > node.settings().snapshots().keptLogBytes();
  }

  /** Whether the log is full for that reason, and takes only a {@link Trickle} of commands. */
  public boolean awaitsRepair() {
    return isUnwritable() && (!isLeft() || keepsMoreThanAllowed(0));
  }

  /** Whether a leader that {@link #awaitsRepair} appends a command of this size. */
  public boolean takesForRepair(int bytes) {
    return trickle.admits(bytes, node.monotonicNanos());
  }

  /** Whether a follower that {@link #holdsBack} takes these entries all the same. */
  public boolean takesForRepair(List<LogEntry> entries) {
    return isUnwritable() && trickle.admits(entries, node.monotonicNanos());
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

  // --- the rooms

  /** A stopped member may take as much more of the disk as the log for an absent member may. */
  private boolean fillsDisk() {
    return applying.passedOverIndex() > 0
        && log().unloadedBytes() - MAX_ROOMS * diskBytes() - mostBytes()
            > node.settings().snapshots().keptLogBytes();
  }

  /**
   * Whether the log is full, and a snapshot would drop much of it. A log that is full of what has
   * yet to be applied waits for the state machine, which each snapshot would hold up. A log that
   * stays on disk for another member anyway waits too.
   */
  boolean needsSnapshot(long appliedIndex, boolean followerCatchesUp) {
    RaftLog log = log();
    if (log.unloadedBytes() > stateSize.intervalShare() * diskBytes()
        && appliedIndex >= log.unloadedIndex()) {
      boolean isNeeded = followerCatchesUp || retention.keepsLog();
      if (!isNeeded || log.unloadedBytes() > ROOMS_FOR_FOLLOWERS * diskBytes()) {
        return true;
      }
    }
    return isFull(followerCatchesUp) && isWorthASnapshot(log.base().index(), appliedIndex);
  }

  private boolean isFull(boolean followerCatchesUp) {
    // A cut leaves half of the room filled, so the interval is the other half.
    double rooms = followerCatchesUp ? ROOMS_FOR_FOLLOWERS : (1 + stateSize.intervalShare()) / 2;
    return log().retainedBytes() > rooms * heapBytes(1);
  }

  /** Whether the settings ask for a snapshot, this many entries and this long after the last. */
  boolean isDue(long entries, long nanos) {
    double share = stateSize.intervalShare();
    return node.settings().snapshots().isDue((long) (entries / share), (long) (nanos / share));
  }

  /** Whether the log is full because other groups have taken a part of its room. */
  boolean isCrowdedOut(boolean followerCatchesUp) {
    return heapBytes(1) < configuredBytes && isFull(followerCatchesUp);
  }

  /** Whether these entries take much room: a snapshot may take long to write. */
  private boolean isWorthASnapshot(long after, long through) {
    return log().heapBytes(after, through) >= heapBytes(1) / 2;
  }

  /**
   * If snapshots lag or the disk fails, the log fills its rooms on disk, and then those in the
   * heap. While the state cannot be written, commands go on leaving the heap.
   */
  void unload(long appliedIndex) {
    if (log().unloadedBytes() < MAX_ROOMS * diskBytes() || (isUnwritable() && !isHalfEmpty())) {
      node.state().unload(Math.min(appliedIndex, node.durableIndex()), heapBytes(1) / 2);
    }
  }

  /**
   * A follower that has stopped applying cannot shorten its log, and the group may need it for its
   * majority. So it keeps the committed commands of a full log only on disk.
   */
  public void unloadIfStopped() {
    long passedOver = applying.passedOverIndex();
    if (passedOver > 0 && isExceeded()) {
      node.state().unload(Math.min(passedOver, node.durableIndex()), heapBytes(1) / 2);
    }
  }

  /**
   * Followers that are a little behind are served from the log: up to half of the room stays filled
   * with what is covered.
   */
  long firstIndexToKeep(long snapshotIndex) {
    RaftLog log = log();
    long room = bytesAfterCut() - log.heapBytes(snapshotIndex, log.lastIndex());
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
