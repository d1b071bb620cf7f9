package io.pekkoraft.persistence;

import io.pekkoraft.persistence.JournalRefusedException.Reason;
import io.pekkoraft.persistence.file.UnreadableBlockException;
import io.pekkoraft.persistence.snapshot.SnapshotDamagedException;
import io.pekkoraft.persistence.wal.format.WalDamagedException;
import io.pekkoraft.persistence.wal.store.EventsLostException;

/**
 * Recognizes and describes the failures in which a member has lost acknowledged data. Such a member
 * must be admitted again as a new member.
 */
public final class Readmission {
  /** Advice for the operator. It follows a sentence about the member, to which "It" refers. */
  public static final String ADVICE =
      "It must not vote or acknowledge entries, because confirmed writes could be lost. Put back"
          + " its newest data directory, if that still exists anywhere. Never use an older copy."
          + " Without that directory, this member can only come back as a new one";

  private static final String LOST_LOG =
      "this member has lost a part of its log that it had acknowledged: its data directory"
          + " was replaced by an older copy, or its disk has lost flushed data. ";

  private Readmission() {}

  /**
   * Returns the failure for a member that has lost log entries which it had acknowledged to the
   * leader.
   */
  public static JournalRefusedException ofLostLog() {
    return new JournalRefusedException(Reason.NEEDS_READMISSION, LOST_LOG + ADVICE);
  }

  /** Returns whether the failure means that stored data is lost or damaged. */
  public static boolean isNeededAfter(Throwable failure) {
    for (Throwable at = failure; at != null; at = at.getCause()) {
      if (at instanceof EventsLostException
          || at instanceof WalDamagedException
          || at instanceof UnreadableBlockException
          || at instanceof SnapshotDamagedException
          || (at instanceof JournalRefusedException refused
              && refused.reason() != Reason.FOREIGN)) {
        return true;
      }
    }
    return false;
  }

  /** Returns whether the failure only means that stored data cannot be read, which may pass. */
  public static boolean isUnreadable(Throwable failure) {
    for (Throwable at = failure; at != null; at = at.getCause()) {
      if (at instanceof UnreadableBlockException
          || (at instanceof WalDamagedException damage && damage.isUnreadable())) {
        return true;
      }
    }
    return false;
  }
}
