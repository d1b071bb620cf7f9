package io.pekkoraft.journal.client;

import io.pekkoraft.journal.protocol.EntitySnapshot;

/**
 * A snapshot that was read from the journal.
 *
 * @param epoch the group's epoch at the time of the read. In another epoch, the entity may have
 *     different events and snapshots
 */
public record FoundSnapshot(EntitySnapshot snapshot, long epoch) {}
