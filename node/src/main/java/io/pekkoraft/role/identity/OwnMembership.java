package io.pekkoraft.role.identity;

import io.pekkoraft.log.LogPosition;
import io.pekkoraft.log.SnapshotDescriptor;
import io.pekkoraft.message.Refusals;
import io.pekkoraft.role.context.NodeContext;
import org.jspecify.annotations.Nullable;

/**
 * Tracks whether this node is a member, according to its own log and to the peers' messages that it
 * has been removed.
 */
public final class OwnMembership {
  private final NodeContext node;
  private final DuplicateProcesses duplicates;

  /**
   * A committed log position whose configuration excludes this node, or null if no peer has
   * reported one.
   */
  private @Nullable LogPosition removedAt;

  public OwnMembership(NodeContext node, DuplicateProcesses duplicates) {
    this.node = node;
    this.duplicates = duplicates;
  }

  /**
   * Records a peer's notice that the configuration at this committed position excludes this node.
   */
  public void removed(LogPosition committed) {
    boolean before = isRemoved();
    if (removedAt == null || committed.compareTo(removedAt) > 0) {
      removedAt = committed;
    }
    if (!before && isRemoved() && isInConfiguration()) {
      node.observer().removed();
    }
  }

  /**
   * Returns whether this node was told of its removal, and has no newer configuration in its log or
   * snapshot. A node that was admitted again has such a newer configuration.
   */
  public boolean isRemoved() {
    SnapshotDescriptor snapshot = node.state().snapshot();
    return removedAt != null
        && removedAt.compareTo(node.state().configurationPosition()) >= 0
        && (snapshot == null || removedAt.compareTo(snapshot.position()) >= 0);
  }

  /** Returns whether this member may stand for election. */
  public boolean mayStand() {
    return !node.isWitness()
        && node.state().mayStand(node.self(), node.identity().incarnation())
        && !isRemoved()
        && !duplicates.isShared();
  }

  /** Explains why this node is not a member. Returns an empty string if it is one. */
  public String reason(boolean fetchesSnapshot) {
    if (isRemoved()) {
      return Refusals.MEMBER_WAS_REMOVED.reason();
    }
    if (isInConfiguration()) {
      return "";
    }
    return fetchesSnapshot
        ? "this node is joining the group, and is receiving a snapshot of its state"
        : "this node is not a member of the group";
  }

  private boolean isInConfiguration() {
    return node.state().configuration().has(node.self(), node.identity().incarnation());
  }
}
