package io.pekkoraft.role.snapshot;

import io.pekkoraft.persistence.snapshot.StoredVerdict;
import io.pekkoraft.role.apply.OwnResults;
import io.pekkoraft.role.context.NodeContext;

/**
 * Decides whether a contradicted member postpones its next snapshot. Without a snapshot that
 * includes the disputed entry, a restart with other code computes that result again, and so repairs
 * the state.
 */
record DisputedLog(NodeContext node, OwnResults results) {

  /** Returns whether the log is to be kept. It may grow on disk up to {@code kept-log-bytes}. */
  boolean isKept() {
    StoredVerdict verdict = results.verdict();
    return verdict != null
        && verdict.index() > node.state().snapshotIndex()
        && node.state().log().unloadedBytes() <= node.settings().snapshots().keptLogBytes();
  }
}
