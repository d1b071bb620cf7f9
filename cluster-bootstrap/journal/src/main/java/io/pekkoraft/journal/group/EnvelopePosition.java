package io.pekkoraft.journal.group;

import org.jspecify.annotations.Nullable;

/**
 * Identifies an envelope of a projection, without its content.
 *
 * @param persistenceId empty if the envelope has none
 * @param number its sequence number or revision, or 0
 * @param offset null if the source does not provide it
 * @param createdMillis 0 if the source does not provide it
 */
public record EnvelopePosition(
    String persistenceId, long number, @Nullable Object offset, long createdMillis) {}
