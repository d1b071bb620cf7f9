package io.pekkoraft.role.snapshot;

import io.pekkoraft.log.NodeId;
import io.pekkoraft.log.SnapshotDescriptor;
import io.pekkoraft.role.context.NodeContext;
import io.pekkoraft.role.context.NodePorts.Kept;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps data on disk for each member that is catching up: the snapshot that it is receiving, and
 * the log after that snapshot. So the member can finish, however many newer snapshots are taken
 * meanwhile.
 */
public final class Retention {

  /**
   * The data that is kept for a member is released if that member is silent for this many election
   * timeouts.
   */
  private static final int PATIENCE_ELECTION_TIMEOUTS = 120;

  /** A member that is catching up sends several messages within this many election timeouts. */
  private static final int ACTIVE_ELECTION_TIMEOUTS = 4;

  /**
   * @param droppedBefore the value of {@link #droppedBytes} when the snapshot was first needed
   */
  private record Need(SnapshotDescriptor snapshot, long droppedBefore, long heardNanos) {}

  private final NodeContext node;
  private final LongSupplier diskBudget;
  private final Map<NodeId, Need> needs = new TreeMap<>();

  /** The first index of the log on disk. */
  private long firstIndex;

  /** The total size of the entries that compaction has dropped. */
  private long droppedBytes;

  /**
   * Whether the log kept for a member exceeded the size limit, so that the member had to start
   * over. Cleared once no member is catching up.
   */
  private boolean limitWasExceeded;

  /**
   * @param diskBudget supplies the size of the log that stays on disk in any case
   */
  Retention(NodeContext node, LongSupplier diskBudget) {
    this.node = node;
    this.diskBudget = diskBudget;
  }

  /** Sets the first index of the log on disk. */
  public void startsAt(long index) {
    firstIndex = index;
  }

  /** Records that a member needs this snapshot, or the log after it. */
  public void needs(NodeId member, SnapshotDescriptor snapshot) {
    long before = droppedBytes;
    for (Need need : needs.values()) {
      if (need.snapshot().index() == snapshot.index()) {
        before = need.droppedBefore();
      }
    }
    needs.put(member, new Need(snapshot, before, node.monotonicNanos()));
  }

  /** Records a message from a member, so that any data kept for it does not expire yet. */
  public void heard(NodeId member) {
    needs.computeIfPresent(
        member,
        (id, need) -> new Need(need.snapshot(), need.droppedBefore(), node.monotonicNanos()));
  }

  public void caughtUp(NodeId member) {
    needs.remove(member);
  }

  /**
   * Releases the data that is kept for members that have gone silent. They have probably caught up,
   * or are down.
   */
  void releaseSilent() {
    needs.values().removeIf(need -> isSilentFor(need, ACTIVE_ELECTION_TIMEOUTS));
  }

  /** Returns the snapshot that is retained for this member, or null. */
  public @Nullable SnapshotDescriptor of(NodeId member) {
    Need need = needs.get(member);
    return need == null || hasExpired(need) ? null : need.snapshot();
  }

  /** Returns whether the log is retained for any member. */
  boolean keepsLog() {
    return !needs.values().stream().allMatch(this::hasExpired);
  }

  private boolean hasExpired(Need need) {
    return isSilentFor(need, PATIENCE_ELECTION_TIMEOUTS);
  }

  private boolean isSilentFor(Need need, int electionTimeouts) {
    return node.monotonicNanos() - need.heardNanos()
        >= electionTimeouts * node.settings().electionTimeoutNanos();
  }

  /**
   * Returns whether the log kept for a member exceeds {@code kept-log-bytes}. The member then has
   * to start over with the newest snapshot.
   */
  private boolean keepsTooMuch(Need need) {
    return keptBytes(need) > node.settings().snapshots().keptLogBytes();
  }

  private long keptBytes(Need need) {
    return droppedBytes - need.droppedBefore() - diskBudget.getAsLong();
  }

  /**
   * Returns whether the log kept for some member has reached half of the size limit, or the limit
   * was recently exceeded.
   */
  boolean isScarce() {
    for (Need need : needs.values()) {
      if (!hasExpired(need) && keptBytes(need) > node.settings().snapshots().keptLogBytes() / 2) {
        return true;
      }
    }
    return limitWasExceeded;
  }

  /** Returns whether the log is on disk from this index on. */
  public boolean hasLogFrom(long index) {
    return index >= firstIndex;
  }

  /** Records that this entry is not on disk after all. */
  public void lacks(long index) {
    firstIndex = Math.max(firstIndex, index + 1);
  }

  /**
   * Called at each compaction.
   *
   * @param dropped the size of the dropped entries
   * @return the data that must stay on disk
   */
  Kept cut(SnapshotDescriptor newest, long dropped) {
    droppedBytes += dropped;
    limitWasExceeded &= !needs.isEmpty();
    needs.values().removeIf(this::hasExpired);
    limitWasExceeded |= needs.values().removeIf(this::keepsTooMuch);
    // A state machine with its own store compacts often. Keep some older entries, because a peer
    // may have just begun to export a snapshot that will need them.
    boolean isCommit = !newest.hasState() && !node.isWitness();
    long first = isCommit ? node.state().log().firstIndex() : newest.index() + 1;
    Set<Long> snapshots = new TreeSet<>();
    for (Need need : needs.values()) {
      first = Math.min(first, need.snapshot().index() + 1);
      snapshots.add(need.snapshot().index());
    }
    firstIndex = Math.max(firstIndex, first);
    return new Kept(first, snapshots);
  }
}
