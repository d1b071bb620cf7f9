package io.pekkoraft.role.snapshot;

import io.pekkoraft.machine.ResultHashes;
import io.pekkoraft.persistence.snapshot.StoredVerdict;
import io.pekkoraft.role.context.NodeContext;
import java.time.Duration;

/**
 * Decides whether an outvoted member postpones its next snapshot. Without a snapshot that includes
 * the disputed entry, a restart with other code computes that result again, and so repairs the
 * state.
 */
final class DisputedLog {
  /**
   * How long the postponement outlasts the verdict. During a rollout of wrong code, the first
   * member's verdict is lifted when a majority runs that code, and the rollback comes only later.
   */
  private static final long AFTER_VERDICT_NANOS = Duration.ofHours(1).toNanos();

  private final NodeContext node;
  private final ResultHashes results;
  private long index;
  private long outvotedNanos;

  DisputedLog(NodeContext node, ResultHashes results) {
    this.node = node;
    this.results = results;
  }

  /** Returns whether the log is to be kept. It may grow on disk up to {@code kept-log-bytes}. */
  boolean isKept() {
    StoredVerdict verdict = results.verdict();
    if (verdict != null) {
      index = verdict.index();
      outvotedNanos = node.monotonicNanos();
    }
    return index > node.state().snapshotIndex()
        && node.monotonicNanos() - outvotedNanos < AFTER_VERDICT_NANOS
        && node.state().log().unloadedBytes() <= node.settings().snapshots().keptLogBytes();
  }
}
