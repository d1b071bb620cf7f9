package io.pekkoraft.testkit.safety;

import java.util.Arrays;
import java.util.function.Supplier;

/**
 * Checks the members' state machines and their snapshots (invariants I5 and I27). The first member
 * that applies an entry sets the expected result and state. The caller supplies the description of
 * a violation, because only the caller can describe the states.
 */
public final class StateSafety<M> {
  private static final String AGREE = "I5 all state machines agree";

  private final Violations<M> violations;

  public StateSafety(Violations<M> violations) {
    this.violations = violations;
  }

  /** Checks a member's result against that of the first member that applied the entry. */
  public void sameResult(M member, byte[] first, byte[] own, Supplier<String> report) {
    if (!Arrays.equals(first, own)) {
      violations.report(member, AGREE, report.get());
    }
  }

  /** Like {@link #sameResult}, for the hash of the state after the entry. */
  public void sameState(M member, long firstHash, long ownHash, Supplier<String> report) {
    if (firstHash != ownHash) {
      violations.report(member, AGREE, report.get());
    }
  }

  /**
   * Checks a snapshot that a member has written or restored.
   *
   * @param applied identifies the expected state at the snapshot's index
   * @param found identifies the state in the snapshot
   */
  public <S> void snapshotState(M member, S applied, S found, Supplier<String> report) {
    if (!applied.equals(found)) {
      violations.report(member, "I27 a snapshot holds the state of its index", report.get());
    }
  }

  /** Checks that a snapshot file exists when a member needs it, now or at its next start. */
  public void needsSnapshotFile(M member, boolean exists, Supplier<String> report) {
    if (!exists) {
      violations.report(member, "a snapshot's file is there", report.get());
    }
  }
}
