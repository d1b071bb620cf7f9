package io.pekkoraft.persistence.wal.format;

/**
 * The position and checksum of the last durable batch.
 *
 * @param segment number of the last batch's segment, 0 before the first batch
 * @param offset first byte after the last batch
 * @param hash checksum of the last batch's header. That header contains the checksum of the batch's
 *     body and the checksum of the previous batch's header, so this value depends on both
 * @param batchNumber ordinal of the last batch, counted from 1
 */
public record LogEnd(long segment, int offset, int hash, long batchNumber) {
  public static final LogEnd NONE = new LogEnd(0, 0, 0, 0);
}
