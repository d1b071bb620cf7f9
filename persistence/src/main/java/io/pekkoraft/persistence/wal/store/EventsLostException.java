package io.pekkoraft.persistence.wal.store;

import io.pekkoraft.persistence.wal.format.WalException;

/**
 * Acknowledged events of this persistence id may be lost to damage of the log. Other ids are
 * served. An event is one member's own batch, which no other copy has: a member comes back as a new
 * one, under another id.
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
