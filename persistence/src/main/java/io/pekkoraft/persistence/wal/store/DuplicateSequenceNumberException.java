package io.pekkoraft.persistence.wal.store;

import io.pekkoraft.persistence.wal.format.WalException;

/**
 * Thrown if an event is written while its persistence id already has an event with the same or a
 * higher sequence number. That means that a second writer uses the id. No part of the write is
 * stored, and the store stays usable.
 */
public final class DuplicateSequenceNumberException extends WalException {
  private static final long serialVersionUID = 1L;

  DuplicateSequenceNumberException(String persistenceId, long sequenceNr, long highest) {
    super(
        "persistence id ["
            + persistenceId
            + "]: sequence number "
            + sequenceNr
            + " was refused, the highest stored one is "
            + highest
            + "; make sure that only one actor writes under this id",
        null);
  }
}
