package io.pekkoraft.persistence.wal.store;

import io.pekkoraft.persistence.wal.format.WalException;

/**
 * Thrown if damage to the log may have destroyed acknowledged events of this persistence id. Other
 * ids stay usable. If the id belongs to a Raft member, the lost events may include the member's
 * term and vote, which no other node can restore. The member therefore has to rejoin as a new
 * member, with a new persistence id.
 */
public final class EventsLostException extends WalException {
  private static final long serialVersionUID = 1L;

  EventsLostException(String directory, String persistenceId) {
    super(
        "write-ahead log ["
            + directory
            + "] was damaged: events of persistence id ["
            + persistenceId
            + "] may be lost. This member can only come back as a new one; the damaged files are"
            + " kept beside the log, with names that end in .damaged",
        null);
  }
}
