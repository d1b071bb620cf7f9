package io.pekkoraft.persistence;

import io.pekkoraft.log.JournalEvent.Founded;
import io.pekkoraft.log.SnapshotDescriptor;

/**
 * The content of the journal's Pekko snapshot: not the state machine's state, but the descriptor of
 * the file that holds that state.
 *
 * @param founded the journal's first event, repeated here because compaction deletes that event
 * @param snapshot the newest snapshot of the state machine
 */
public record StoredSnapshot(Founded founded, SnapshotDescriptor snapshot) {}
