package io.pekkoraft.persistence;

import io.pekkoraft.persistence.JournalRefusedException.Reason;
import io.pekkoraft.persistence.snapshot.SnapshotDamagedException;
import io.pekkoraft.persistence.wal.format.WalDamagedException;
import io.pekkoraft.persistence.wal.store.EventsLostException;

/**
 * Recognises and describes the failures after which a member has lost what it had acknowledged, and
 * must be admitted again as a new member.
 */
public final class Readmission {
  /** What an operator can do. */
  public static final String WHAT_HELPS =
      "It must not vote or acknowledge as if it had it, or what clients were told is done could be"
          + " lost. Put back its newest data directory, if that still exists anywhere, never an"
          + " older copy. Without it this member can only come back as a new one";

  private static final String LOST_LOG =
      "this member has lost a part of its log that it had acknowledged: its data directory is an"
          + " older copy of itself, or its disk did not keep what it had confirmed. ";

  private Readmission() {}

  /** Of a member that its leader has reminded of more than its log holds. */
  public static JournalRefusedException ofLostLog() {
    return new JournalRefusedException(Reason.NEEDS_READMISSION, LOST_LOG + WHAT_HELPS);
  }

  /**
   * Whether a member failed because something is lost or damaged that it had stored, so that it can
   * only come back as a new one.
   */
  public static boolean isNeededAfter(Throwable failure) {
    for (Throwable at = failure; at != null; at = at.getCause()) {
      if (at instanceof EventsLostException
          || at instanceof WalDamagedException
          || at instanceof SnapshotDamagedException
          || (at instanceof JournalRefusedException refused
              && refused.reason() != Reason.FOREIGN)) {
        return true;
      }
    }
    return false;
  }
}
