package io.pekkoraft.persistence.wal.inspection;

/**
 * The remains of a last batch that was not completely written, and never acknowledged.
 *
 * @param file the segment
 * @param offset where the batch starts
 * @param bytes the length from that offset to the end of the last written sector
 */
public record TornTail(String file, long offset, long bytes) {}
