package io.pekkoraft.persistence.tool;

import io.pekkoraft.log.SnapshotDescriptor;

/**
 * The snapshot that has replaced the beginning of a member's log. The member cannot start without
 * the snapshot's file.
 *
 * @param group the name of the member's group
 */
record NeededSnapshot(String persistenceId, String group, SnapshotDescriptor descriptor) {
  static final String ADVICE =
      "Put it back from a copy, or let the member come back as a new one and fetch the data"
          + " from the other members";

  /** Describes the consequence of losing the snapshot file. */
  String consequence() {
    return "The log of ["
        + persistenceId
        + "] depends on it (index "
        + descriptor.index()
        + "): the member cannot start. "
        + ADVICE;
  }
}
