package io.pekkoraft.machine;

import io.pekkoraft.log.GroupIdentity;
import io.pekkoraft.log.LogPosition;
import io.pekkoraft.log.SnapshotDescriptor;
import io.pekkoraft.state.NodeState;
import io.pekkoraft.state.RaftLog;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * The state machine's store was written by another incarnation of the group: before a recovery, a
 * restore or a second formation. It may hold the only copy of writes that this group does not have.
 * So it is neither used nor overwritten, unless the committed log contains the store's last entry
 * with the same chain hash.
 */
public final class UnprovenStoreException extends IOException {
  private static final long serialVersionUID = 1L;

  public static final String ADVICE =
      "the store is left untouched, since it may hold writes that this group does not have. Move it"
          + " aside and start this member with an empty store, which is filled from the backup or"
          + " by another member. To go on from this store instead, run bin/raft recover on the data"
          + " directory that belongs to it (docs/operations/lost-majority.md)";

  private final long index;
  private final long hash;

  UnprovenStoreException(GroupIdentity writer, long index, long hash) {
    super(
        "the state machine's store was written by another incarnation of the group (%s), up to entry %d"
            .formatted(writer, index));
    this.index = index;
    this.hash = hash;
  }

  /**
   * Returns the store's position as a snapshot descriptor if the committed log contains the store's
   * last entry, otherwise null.
   *
   * @param from the index after which the member has to apply the log
   */
  public @Nullable SnapshotDescriptor proof(NodeState state, long from) {
    RaftLog log = state.log();
    if (index < from || index > state.commitIndex() || !log.reaches(index)) {
      return null;
    }
    LogPosition last = new LogPosition(log.termAt(index), index);
    return log.hashAt(index) == hash
        ? new SnapshotDescriptor(last, hash, state.configurationAt(index), "", 0, "")
        : null;
  }

  /**
   * Returns whether the store's last entry may yet become committed in this group's log. That is
   * impossible once an entry of the current term is committed: all later entries come from the
   * group's current incarnation, whereas the store's entry comes from another.
   */
  public boolean mayBeProvenLater(NodeState state) {
    long committed = state.commitIndex();
    return index > committed && state.log().termAt(committed) != state.term();
  }

  /** Explains why the store cannot be verified against the log. */
  public String reason(NodeState state) {
    long last = state.log().lastIndex();
    return getMessage()
        + (index > last
            ? ", and the log ends at " + last
            : ", and the log does not show that this group has the same history");
  }
}
