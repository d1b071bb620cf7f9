package io.pekkoraft.persistence.wal.recovery;

import io.pekkoraft.persistence.wal.format.LogEnd;
import io.pekkoraft.persistence.wal.index.WalIndex;
import java.util.Set;
import java.util.UUID;

/**
 * The result of reading a log when it is opened.
 *
 * @param end the durable end of the log
 * @param segment the segment in which writing continues
 * @param offset the offset of the next batch in that segment
 * @param marked whether the last batch is a mark ({@code BatchHeader.MARK}). A mark is an empty
 *     batch which proves that all data batches before it were durable
 * @param damaged the damaged segments. Their undeleted events have to be copied to a new segment
 * @param missing the segments that are still part of the log, but whose files are missing
 * @param fresh whether {@code segment} has yet to be created
 */
public record RecoveredWal(
    UUID store,
    WalIndex index,
    LogEnd end,
    long segment,
    int offset,
    boolean marked,
    Set<Long> damaged,
    Set<Long> missing,
    boolean fresh) {

  public static RecoveredWal sound(
      UUID store, WalIndex index, LogEnd end, long segment, int offset, boolean marked) {
    return new RecoveredWal(store, index, end, segment, offset, marked, Set.of(), Set.of(), false);
  }

  public boolean isSalvaged() {
    return fresh || !damaged.isEmpty() || !missing.isEmpty();
  }
}
