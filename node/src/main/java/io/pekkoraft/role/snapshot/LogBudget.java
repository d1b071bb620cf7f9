package io.pekkoraft.role.snapshot;

import io.pekkoraft.log.UnloadRule;
import io.pekkoraft.machine.Applier;
import io.pekkoraft.role.apply.Applying;
import io.pekkoraft.role.context.NodeContext;
import io.pekkoraft.role.context.NodePorts;
import io.pekkoraft.state.RaftLog;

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

  private final NodeContext node;
  private final NodePorts ports;
  private final Applying applying;
  private final Retention retention;
  private final StateSize stateSize;
  private final long configuredBytes;
  private final UnloadRule unloading;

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
    return (fillsHeap || fillsDisk()) && !applying.needsMoreEntries(stateIsComing);
  }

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

  /** If snapshots fail or lag, the log fills its rooms on disk, and then those in the heap. */
  void unload(long appliedIndex) {
    if (log().unloadedBytes() < MAX_ROOMS * diskBytes()) {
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
    while (first - 1 > log.unloadedIndex() && room >= log.heapBytes(first - 1)) {
      first--;
      room -= log.heapBytes(first);
    }
    return first;
  }
}
