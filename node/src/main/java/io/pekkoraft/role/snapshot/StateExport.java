package io.pekkoraft.role.snapshot;

import io.pekkoraft.log.SnapshotDescriptor;
import io.pekkoraft.message.NodeCommand.SnapshotTaken;
import io.pekkoraft.role.context.NodeContext;
import io.pekkoraft.role.context.NodePorts;
import io.pekkoraft.role.context.SnapshotWay;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the export of a state machine's store to a snapshot file, for a peer or a backup. Store
 * commits and log compaction continue during the export, because the log could otherwise fill up.
 * {@link Retention} keeps the exported file and the entries after it on disk.
 */
final class StateExport {
  private final NodeContext node;
  private final Retention retention;
  private @Nullable SnapshotDescriptor writing;
  private @Nullable SnapshotDescriptor written;
  private long beganNanos;

  StateExport(NodeContext node, Retention retention) {
    this.node = node;
    this.retention = retention;
  }

  /** Returns the export in progress, or null if there is none. Its descriptor names no file yet. */
  @Nullable SnapshotDescriptor writing() {
    return writing;
  }

  /** Returns the finished export if it covers this index, and null otherwise. */
  @Nullable SnapshotDescriptor reaching(long index) {
    return written != null && written.index() >= index ? written : null;
  }

  void begins(SnapshotDescriptor withoutFile) {
    writing = withoutFile;
    beganNanos = node.monotonicNanos();
    retention.needs(node.self(), withoutFile);
  }

  /** Finishes the export and returns true, if the file belongs to the export in progress. */
  boolean ends(SnapshotTaken file) {
    SnapshotDescriptor begun = writing;
    if (begun == null || file.file().isEmpty() || file.index() != begun.index()) {
      return false;
    }
    retention.heard(node.self());
    writing = null;
    written =
        new SnapshotDescriptor(
            begun.position(),
            begun.chainHash(),
            begun.configuration(),
            file.file(),
            file.length(),
            file.contentHash());
    node.observer()
        .snapshotMoved(SnapshotWay.TAKEN, file.length(), node.monotonicNanos() - beganNanos);
    return true;
  }

  void failed() {
    if (writing != null) {
      writing = null;
      retention.caughtUp(node.self());
    }
  }

  /** Discards an export whose file is damaged or missing. */
  void forget(SnapshotDescriptor snapshot) {
    if (snapshot.equals(written)) {
      written = null;
    }
  }

  /** Returns whether an export at a lower index is in progress. */
  boolean writesBefore(long index) {
    return writing != null && writing.index() < index;
  }

  /** Calls {@link Retention#releaseSilent}, but keeps the export in progress. */
  void releaseSilent() {
    if (writing != null) {
      retention.heard(node.self());
    }
    retention.releaseSilent();
  }

  /** Calls {@link Retention#cut}, and discards the finished export if its file will be deleted. */
  NodePorts.Kept cut(SnapshotDescriptor newest, long dropped) {
    if (writing != null) {
      retention.heard(node.self());
    }
    NodePorts.Kept kept = retention.cut(newest, dropped);
    if (written != null
        && written.index() < newest.index()
        && !kept.snapshots().contains(written.index())) {
      written = null;
    }
    return kept;
  }
}
