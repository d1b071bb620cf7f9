package io.pekkoraft.persistence.wal.recovery;

import io.pekkoraft.persistence.wal.format.LogEnd;
import io.pekkoraft.persistence.wal.index.WalIndex;
import java.util.Set;
import java.util.UUID;

/**
 * The result of reading a log when it is opened.
 *
 * @param end the durable end of the log
 * @param segment the segment to go on in
 * @param offset where in it to go on; the start of the batches if it has none yet
 * @param marked whether nothing stands behind the last mark
 * @param damaged segments of which parts are lost: what is still needed of them is to be moved
 * @param missing segments that the log says are part of it, but are not there
 * @param fresh whether {@code segment} is still to be created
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
