package io.pekkoraft.persistence.wal.store;

import io.pekkoraft.persistence.file.StorageFile;
import io.pekkoraft.persistence.wal.format.BatchHeader;
import io.pekkoraft.persistence.wal.format.LogEnd;
import io.pekkoraft.persistence.wal.format.SegmentFormat;
import io.pekkoraft.persistence.wal.format.WalDamagedException;
import java.io.IOException;

/**
 * Makes the last batch durable after recovery.
 *
 * <p>That batch may exist only in the page cache, if the previous process was killed before it
 * flushed the batch, or if the flush failed. After a failed flush the operating system marks the
 * pages as clean, so the batch has to be rewritten, not just flushed again. All earlier batches
 * were durable before the last one was written.
 */
final class LastBatch {
  private static final int SECTOR = BatchHeader.SECTOR;

  private LastBatch() {}

  /** Writes and flushes the batch that ends at {@code end} once more. */
  static void makeDurable(StorageFile file, long storeTag, LogEnd end) throws IOException {
    byte[] sector = new byte[SECTOR];
    for (int offset = end.offset() - SECTOR; offset > 0; offset -= SECTOR) {
      if (file.read(offset, sector, 0, SECTOR) == SECTOR
          && BatchHeader.isIntact(sector, 0)
          && BatchHeader.hash(sector, 0) == end.hash()
          && BatchHeader.decode(sector, 0).belongsAt(storeTag, end.segment(), offset)) {
        byte[] batch = new byte[end.offset() - offset];
        if (file.read(offset, batch, 0, batch.length) == batch.length) {
          file.write(offset, batch, 0, batch.length);
          file.flush();
          return;
        }
      }
    }
    throw new WalDamagedException(
        SegmentFormat.fileName(end.segment()), end.offset(), "the last batch has disappeared");
  }
}
