package io.pekkoraft.role.identity;

import io.pekkoraft.log.LogPosition;
import io.pekkoraft.log.SnapshotDescriptor;
import io.pekkoraft.message.Refusal;
import io.pekkoraft.role.context.NodeContext;
import org.jspecify.annotations.Nullable;

/** Whether this node is a member, by its own log and by what others have told it. */
public final class OwnMembership {
  private final NodeContext node;
  private final DuplicateProcesses duplicates;

  /** A committed entry at which this node is no member; null while nobody has said so. */
  private @Nullable LogPosition removedAt;

  public OwnMembership(NodeContext node, DuplicateProcesses duplicates) {
    this.node = node;
    this.duplicates = duplicates;
  }

  /** Another member knows the log to be committed up to here, without this node. */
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
   * True if this node was told that it was removed, and has no newer configuration in its log or
   * its snapshot. A node that was admitted again has one.
   */
  public boolean isRemoved() {
    SnapshotDescriptor snapshot = node.state().snapshot();
    return removedAt != null
        && removedAt.compareTo(node.state().configurationPosition()) >= 0
        && (snapshot == null || removedAt.compareTo(snapshot.position()) >= 0);
  }

  /** Whether this node may ask for votes. */
  public boolean mayStand() {
    return !node.isWitness()
        && node.state().mayStand(node.self(), node.identity().incarnation())
        && !isRemoved()
        && !duplicates.isShared();
  }

  /** Why this node is no member; empty if it is one. */
  public String reason(boolean fetchesSnapshot) {
    if (isRemoved()) {
      return Refusal.MEMBER_WAS_REMOVED.reason();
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
