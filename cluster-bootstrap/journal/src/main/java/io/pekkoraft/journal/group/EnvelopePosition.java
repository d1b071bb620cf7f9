package io.pekkoraft.journal.group;

import org.jspecify.annotations.Nullable;

/**
 * Identifies an envelope of a projection, without its content.
 *
 * @param persistenceId the envelope's persistence id, or empty if it has none
 * @param number the envelope's sequence number or revision, or 0 if it has neither
 * @param offset the envelope's offset, or null if the projection's source does not provide it
 * @param createdMillis the envelope's creation time, or 0 if the source does not provide it
 */
public record EnvelopePosition(
    String persistenceId, long number, @Nullable Object offset, long createdMillis) {}
