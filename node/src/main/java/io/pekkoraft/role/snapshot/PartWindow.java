package io.pekkoraft.role.snapshot;

import io.pekkoraft.role.context.NodeContext;
import io.pekkoraft.role.context.RoleSettings;

/**
 * The congestion window of a snapshot transfer. It grows while replies are quick. It shrinks when a
 * reply is late, because parts are then queued in the network, where they delay heartbeats.
 */
final class PartWindow {
  /** A reply is late if it takes longer than the election timeout divided by this number. */
  private static final int LATE_DIVISOR = 4;

  /** On a slow link, parts shrink down to the configured size divided by this number. */
  private static final int MIN_PART_DIVISOR = 16;

  private final NodeContext node;
  private long bytes;
  private long shrunkNanos;

  PartWindow(NodeContext node) {
    this.node = node;
    this.bytes = node.settings().snapshotPartBytes();
    this.shrunkNanos = node.monotonicNanos();
  }

  /** Returns the maximum size of the next part. */
  int partBytes() {
    return (int) Math.min(node.settings().snapshotPartBytes(), bytes);
  }

  /** Returns whether another part may be sent while this many bytes are in flight. */
  boolean fits(long underWayBytes) {
    return underWayBytes + partBytes() <= bytes;
  }

  /** Adjusts the window to the round-trip time of a part. */
  void answered(long tookNanos, long sentNanos) {
    RoleSettings settings = node.settings();
    long partBytes = settings.snapshotPartBytes();
    if (tookNanos <= settings.electionTimeoutNanos() / LATE_DIVISOR) {
      long most = partBytes * settings.maxInflightAppends();
      bytes = Math.min(most, bytes + Math.min(bytes, partBytes));
    } else if (sentNanos - shrunkNanos >= 0) {
      shrunkNanos = node.monotonicNanos(); // replies to older parts must not shrink the window
      bytes = Math.max(Math.max(1, partBytes / MIN_PART_DIVISOR), bytes / 2);
    }
  }

  /** Shrinks the window to a single part after a timeout. */
  void lost() {
    bytes = Math.min(bytes, node.settings().snapshotPartBytes());
  }
}
