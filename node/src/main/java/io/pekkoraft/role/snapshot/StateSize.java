package io.pekkoraft.role.snapshot;

import io.pekkoraft.log.Member;
import io.pekkoraft.log.SnapshotDescriptor;
import io.pekkoraft.role.context.NodeContext;
import io.pekkoraft.role.context.NodePorts;

/**
 * Tells whether the state machine's state is so large that writing or sending a snapshot is costly.
 */
final class StateSize {

  /**
   * The size above which a state counts as large. A smaller state is sent within a second at the
   * default transfer rate.
   */
  private static final long LARGE_BYTES = 32 << 20;

  private final NodeContext node;
  private final NodePorts ports;

  StateSize(NodeContext node, NodePorts ports) {
    this.node = node;
    this.ports = ports;
  }

  long bytes() {
    SnapshotDescriptor newest = node.state().snapshot();
    return Math.max(ports.storedBytes(), newest == null ? 0 : newest.length());
  }

  boolean isLarge() {
    return bytes() > LARGE_BYTES;
  }

  /**
   * Returns the fraction of the usual interval after which this member takes a snapshot: 1 for a
   * small state, and otherwise between 0.7 and 1. Each member gets a different fraction, so that
   * the members do not write large snapshots at the same time. The ratios of the fractions are
   * irrational, so the snapshots do not coincide periodically either.
   */
  double intervalShare() {
    if (!isLarge()) {
      return 1;
    }
    var members = node.state().configuration().members();
    int rank = 0;
    for (Member member : members) {
      rank += member.id().compareTo(node.self()) < 0 ? 1 : 0;
    }
    return rank == 0 ? 1 : StrictMath.pow(2, -0.5 * rank / members.size());
  }
}
