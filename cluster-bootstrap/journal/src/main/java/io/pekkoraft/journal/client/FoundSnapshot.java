package io.pekkoraft.journal.client;

import io.pekkoraft.journal.protocol.EntitySnapshot;

/**
 * A snapshot that was read from the journal.
 *
 * @param epoch that of the group which had it. Another epoch may have another history of the id
 */
public record FoundSnapshot(EntitySnapshot snapshot, long epoch) {}
