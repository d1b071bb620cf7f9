package io.pekkoraft.role.snapshot;

import io.pekkoraft.role.context.NodeContext;
import io.pekkoraft.role.context.RoleSettings;

/**
 * How much of a snapshot is on its way at once. More while answers come soon, and less when one is
 * late: then bytes wait somewhere between the two members, and the heartbeats behind them.
 */
public final class PartWindow {
  /** An answer that takes longer than this share of the election timeout is late. */
  private static final int LATE_SHARE = 4;

  /** On a slow link parts are smaller than they may be, down to this share. */
  private static final int SMALLEST_SHARE = 16;

  private final NodeContext node;
  private long bytes;
  private long shrunkNanos;

  public PartWindow(NodeContext node) {
    this.node = node;
    this.bytes = node.settings().snapshotPartBytes();
    this.shrunkNanos = node.monotonicNanos();
  }

  /** How large the next part may be. */
  public int partBytes() {
    return (int) Math.min(node.settings().snapshotPartBytes(), bytes);
  }

  /** Whether the next part may leave while so much is on its way. */
  public boolean fits(long underWayBytes) {
    return underWayBytes + partBytes() <= bytes;
  }

  /** A part was answered. */
  public void answered(long tookNanos, long sentNanos) {
    RoleSettings settings = node.settings();
    long partBytes = settings.snapshotPartBytes();
    if (tookNanos <= settings.electionTimeoutNanos() / LATE_SHARE) {
      long most = partBytes * settings.maxInflightAppends();
      bytes = Math.min(most, bytes + Math.min(bytes, partBytes));
    } else if (sentNanos - shrunkNanos >= 0) {
      shrunkNanos = node.monotonicNanos(); // what was sent before is late for the same reason
      bytes = Math.max(Math.max(1, partBytes / SMALLEST_SHARE), bytes / 2);
    }
  }

  /** Nothing was answered: what is sent again goes alone. */
  public void lost() {
    bytes = Math.min(bytes, node.settings().snapshotPartBytes());
  }
}
