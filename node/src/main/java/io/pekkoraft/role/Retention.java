package io.pekkoraft.role;

import io.pekkoraft.log.NodeId;
import io.pekkoraft.log.SnapshotDescriptor;
import io.pekkoraft.role.NodePorts.Kept;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * What stays on disk for members that catch up: the snapshot that one is sent, and the log above
 * it. So its transfer ends, and entries follow, however many snapshots are taken meanwhile.
 */
final class Retention {

  /** Nothing is kept for a member that has not been heard for so long. */
  private static final int PATIENCE_ELECTION_TIMEOUTS = 120;

  private record Need(SnapshotDescriptor snapshot, long heardNanos) {}

  private final NodeContext node;
  private final Map<NodeId, Need> needs = new TreeMap<>();

  /** The journal has the log from here on. */
  private long firstIndex;

  /** About so much of that is in the journal alone. */
  private long bytes;

  Retention(NodeContext node) {
    this.node = node;
  }

  /** The journal holds the log from this entry on, and nothing before it. */
  void startsAt(long index) {
    firstIndex = index;
  }

  /** A member was heard that is being sent this snapshot, or the log above it. */
  void needs(NodeId member, SnapshotDescriptor snapshot) {
    needs.put(member, new Need(snapshot, node.monotonicNanos()));
  }

  /** A member was heard that still catches up; does nothing for others. */
  void heard(NodeId member) {
    needs.computeIfPresent(member, (id, need) -> new Need(need.snapshot(), node.monotonicNanos()));
  }

  void caughtUp(NodeId member) {
    needs.remove(member);
  }

  /** The snapshot for whose sake the log is kept for this member; null if there is none. */
  @Nullable SnapshotDescriptor of(NodeId member) {
    Need need = needs.get(member);
    return need == null || isOver(need) ? null : need.snapshot();
  }

  /** Whether a cut would leave the log on disk. */
  boolean keepsLog() {
    return !needs.values().stream().allMatch(this::isOver);
  }

  private boolean isOver(Need need) {
    return node.monotonicNanos() - need.heardNanos()
        >= PATIENCE_ELECTION_TIMEOUTS * node.settings().electionTimeoutNanos();
  }

  /** Whether the journal can be asked for the log from this entry on. */
  boolean hasLogFrom(long index) {
    return index >= firstIndex;
  }

  /** The oldest snapshot that the journal's log follows goes up to here. */
  long baseIndex() {
    return firstIndex - 1;
  }

  /** The journal has less than was thought. */
  void lacks(long index) {
    firstIndex = Math.max(firstIndex, index + 1);
  }

  /**
   * The log is cut.
   *
   * @param dropped the size of the entries that it loses
   * @return what stays on disk all the same
   */
  Kept cut(SnapshotDescriptor newest, long dropped) {
    needs.values().removeIf(this::isOver);
    bytes = needs.isEmpty() ? 0 : bytes + dropped;
    if (bytes - node.snapshots().room().diskBytes() > node.settings().snapshots().keptLogBytes()) {
      needs.clear(); // they begin with the newest snapshot
      bytes = 0;
    }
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
