package io.pekkoraft.persistence.wal.format;

/**
 * The position and checksum of the last durable batch.
 *
 * @param segment number of the last batch's segment, 0 before the first batch
 * @param offset first byte after the last batch
 * @param hash checksum of the last batch's header. The header contains the checksum of the batch's
 *     body and the hash of the previous batch, so this value covers both
 * @param batchNumber ordinal of the last batch, counted from 1
 */
public record LogEnd(long segment, int offset, int hash, long batchNumber) {
  public static final LogEnd NONE = new LogEnd(0, 0, 0, 0);
}
