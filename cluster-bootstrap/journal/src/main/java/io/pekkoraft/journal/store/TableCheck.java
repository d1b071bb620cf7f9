package io.pekkoraft.journal.store;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.Options;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileReader;

/**
 * Verifies the checksums of RocksDB's table (SST) files. RocksDB's own check is not used, because
 * it cannot be throttled or cancelled.
 */
final class TableCheck {
  private static final long BYTES_PER_SECOND = 32 << 20;

  private TableCheck() {}

  /** Checks a database's tables, and stops early if the database is closed or damage is found. */
  static void run(RocksDatabase database, Path directory, ReadWatch reads) throws IOException {
    List<LiveFileMetaData> tables;
    try {
      tables = database.tables();
    } catch (StoreException closed) {
      return;
    }
    for (LiveFileMetaData table : tables) {
      if (database.isClosed() || database.damage() != null || reads.damage() != null) {
        return;
      }
      Path file = Path.of(directory.toString(), table.fileName());
      try {
        verify(file);
      } catch (RocksDBException e) {
        // A compaction or a rollback may have removed the file.
        if (Files.exists(file) && !database.isClosed()) {
          IOException failure = database.noteFailure(e);
          if (database.damage() == null && !reads.awaitDamage()) {
            throw failure;
          }
        }
      }
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1000 * table.size() / BYTES_PER_SECOND));
    }
  }

  static void verify(Path table) throws RocksDBException {
    try (Options options = new Options();
        SstFileReader reader = new SstFileReader(options)) {
      reader.open(table.toString());
      reader.verifyChecksum();
    }
  }
}
