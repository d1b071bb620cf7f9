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
 * What stays on disk for members that catch up: the snapshot that one is sent, and the log above
 * it. So its transfer ends, and entries follow, however many snapshots are taken meanwhile.
 */
public final class Retention {

  /** Nothing is kept for a member that has not been heard for so long. */
  private static final int PATIENCE_ELECTION_TIMEOUTS = 120;

  /** A member that is fetching, or catching up, is heard several times within this time. */
  private static final int ACTIVE_ELECTION_TIMEOUTS = 4;

  /**
   * @param droppedBefore the {@link #droppedBytes} when its snapshot was first needed
   */
  private record Need(SnapshotDescriptor snapshot, long droppedBefore, long heardNanos) {}

  private final NodeContext node;
  private final LongSupplier diskBudget;
  private final Map<NodeId, Need> needs = new TreeMap<>();

  /** The journal has the log from here on. */
  private long firstIndex;

  /** So much the log has lost by all cuts. */
  private long droppedBytes;

  /** A member had to begin again; until a cut finds that nobody catches up. */
  private boolean wasTooLittle;

  /**
   * @param diskBudget so much of the log stays on disk anyway
   */
  Retention(NodeContext node, LongSupplier diskBudget) {
    this.node = node;
    this.diskBudget = diskBudget;
  }

  /** The journal holds the log from this entry on, and nothing before it. */
  public void startsAt(long index) {
    firstIndex = index;
  }

  /** A member was heard that is being sent this snapshot, or the log above it. */
  public void needs(NodeId member, SnapshotDescriptor snapshot) {
    long before = droppedBytes;
    for (Need need : needs.values()) {
      if (need.snapshot().index() == snapshot.index()) {
        before = need.droppedBefore();
      }
    }
    needs.put(member, new Need(snapshot, before, node.monotonicNanos()));
  }

  /** A member was heard that still catches up; does nothing for others. */
  public void heard(NodeId member) {
    needs.computeIfPresent(
        member,
        (id, need) -> new Need(need.snapshot(), need.droppedBefore(), node.monotonicNanos()));
  }

  public void caughtUp(NodeId member) {
    needs.remove(member);
  }

  /** Keeps nothing more for members that seem to have finished, or to be down. */
  void releaseSilent() {
    needs.values().removeIf(need -> isSilentFor(need, ACTIVE_ELECTION_TIMEOUTS));
  }

  /** The snapshot for whose sake the log is kept for this member; null if there is none. */
  public @Nullable SnapshotDescriptor of(NodeId member) {
    Need need = needs.get(member);
    return need == null || isOver(need) ? null : need.snapshot();
  }

  /** Whether a cut would leave the log on disk. */
  boolean keepsLog() {
    return !needs.values().stream().allMatch(this::isOver);
  }

  private boolean isOver(Need need) {
    return isSilentFor(need, PATIENCE_ELECTION_TIMEOUTS);
  }

  private boolean isSilentFor(Need need, int electionTimeouts) {
    return node.monotonicNanos() - need.heardNanos()
        >= electionTimeouts * node.settings().electionTimeoutNanos();
  }

  /** Its member begins with the newest snapshot then. */
  private boolean keepsTooMuch(Need need) {
    return keptBytes(need) > node.settings().snapshots().keptLogBytes();
  }

  private long keptBytes(Need need) {
    return droppedBytes - need.droppedBefore() - diskBudget.getAsLong();
  }

  /** Whether half of what may be kept for a member is, or all of it was not enough last time. */
  boolean isScarce() {
    for (Need need : needs.values()) {
      if (!isOver(need) && keptBytes(need) > node.settings().snapshots().keptLogBytes() / 2) {
        return true;
      }
    }
    return wasTooLittle;
  }

  /** Whether the journal can be asked for the log from this entry on. */
  public boolean hasLogFrom(long index) {
    return index >= firstIndex;
  }

  /** The oldest snapshot that the journal's log follows goes up to here. */
  long baseIndex() {
    return firstIndex - 1;
  }

  /** The journal has less than was thought. */
  public void lacks(long index) {
    firstIndex = Math.max(firstIndex, index + 1);
  }

  /**
   * The log is cut.
   *
   * @param dropped the size of the entries that it loses
   * @return what stays on disk all the same
   */
  Kept cut(SnapshotDescriptor newest, long dropped) {
    droppedBytes += dropped;
    wasTooLittle &= !needs.isEmpty();
    needs.values().removeIf(this::isOver);
    wasTooLittle |= needs.values().removeIf(this::keepsTooMuch);
    // A store commits often: another member may just have begun a file that nobody has named yet.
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
