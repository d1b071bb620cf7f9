package io.pekkoraft.role.snapshot;

import io.pekkoraft.log.SnapshotDescriptor;
import io.pekkoraft.message.Feature;
import io.pekkoraft.message.NodeCommand.SnapshotTaken;
import io.pekkoraft.persistence.snapshot.FileList;
import io.pekkoraft.role.SnapshotWay;
import io.pekkoraft.role.context.NodeContext;
import io.pekkoraft.role.context.NodePorts;
import org.jspecify.annotations.Nullable;

/**
 * The file with a state that is in a store of its own, for another member or a backup. To write it
 * may take longer than the log has room: so the store goes on committing, and {@link Retention}
 * keeps the file and the log above it.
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

  /** The one that is being written, without its file; null if none is. */
  @Nullable SnapshotDescriptor writing() {
    return writing;
  }

  /** The one that was written, if it goes so far and all members can read it; else null. */
  @Nullable SnapshotDescriptor reaching(long index) {
    return written != null && written.index() >= index && isReadable(written) ? written : null;
  }

  /** False for a list of files while a member of the group cannot read those. */
  boolean isReadable(SnapshotDescriptor snapshot) {
    return !FileList.isList(snapshot.contentHash()) || mayBeList();
  }

  /** A member that has not been heard is no obstacle: it is heard before it is given a snapshot. */
  boolean mayBeList() {
    return node.understands(Feature.FILE_LISTS)
        && node.state().configuration().members().stream()
            .noneMatch(one -> !one.witness() && node.isKnownToLack(one.id(), Feature.FILE_LISTS));
  }

  void begins(SnapshotDescriptor withoutFile) {
    writing = withoutFile;
    beganNanos = node.monotonicNanos();
    retention.needs(node.self(), withoutFile);
  }

  /** Takes the file, and returns true, if it is the one that was being written. */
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

  /** Its file is damaged, or gone. */
  void forget(SnapshotDescriptor snapshot) {
    if (snapshot.equals(written)) {
      written = null;
    }
  }

  /** Whether a file of an entry before this one is being written. */
  boolean writesBefore(long index) {
    return writing != null && writing.index() < index;
  }

  /** {@link Retention#releaseSilent}, except for the file that is being written. */
  void releaseSilent() {
    if (writing != null) {
      retention.heard(node.self());
    }
    retention.releaseSilent();
  }

  /** {@link Retention#cut}, after which the file may be gone. */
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
