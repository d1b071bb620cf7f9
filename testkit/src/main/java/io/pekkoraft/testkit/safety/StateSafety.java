package io.pekkoraft.testkit.safety;

import java.util.Arrays;
import java.util.function.Supplier;

/**
 * The states of the state machines, and their snapshots: I5 and I27. The first member that applies
 * an entry sets the result and the state with which the others are compared. The observer words the
 * report, because only it can show the states.
 */
public final class StateSafety<M> {
  private static final String AGREE = "I5 all state machines agree";

  private final Violations<M> violations;

  public StateSafety(Violations<M> violations) {
    this.violations = violations;
  }

  /** A member has applied an entry that another one applied first. */
  public void sameResult(M member, byte[] first, byte[] own, Supplier<String> report) {
    if (!Arrays.equals(first, own)) {
      violations.report(member, AGREE, report.get());
    }
  }

  /** The same for the hashes of the states after that entry. */
  public void sameState(M member, long firstHash, long ownHash, Supplier<String> report) {
    if (firstHash != ownHash) {
      violations.report(member, AGREE, report.get());
    }
  }

  /**
   * A member has written or restored a snapshot.
   *
   * @param applied identifies the state that applying the log up to the snapshot's index led to
   * @param found identifies the state in the snapshot
   */
  public <S> void snapshotState(M member, S applied, S found, Supplier<String> report) {
    if (!applied.equals(found)) {
      violations.report(member, "I27 a snapshot holds the state of its index", report.get());
    }
  }

  /** A member needs the file of a snapshot, now or at its next start. */
  public void needsSnapshotFile(M member, boolean exists, Supplier<String> report) {
    if (!exists) {
      violations.report(member, "a snapshot's file is there", report.get());
    }
  }
}
