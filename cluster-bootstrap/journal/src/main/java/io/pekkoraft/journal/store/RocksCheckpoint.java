package io.pekkoraft.journal.store;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.rocksdb.FlushOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Snapshot;

/**
 * A point-in-time checkpoint that is written while the database accepts further writes. RocksDB's
 * own checkpoint is not used, because it would include some of those writes.
 *
 * <p>The constructor switches to a new memtable. Once the earlier memtables are flushed, the table
 * files hold exactly the writes before the switch, and {@link #pin} retains those files. The new
 * memtable must not be flushed before then, so a writer that could fill it has to call {@link #pin}
 * first.
 *
 * <p>The caller keeps the database open during each call.
 */
final class RocksCheckpoint {
  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(2);
  private static final int MAX_POLLS = 30_000;
  private static final String ERRORS = "rocksdb.background-errors";

  private final RocksDB rocks;
  private final BooleanSupplier isClosing;
  private final long earlierErrors;

  /**
   * A RocksDB snapshot taken at the switch. {@link #pin} detects later writes by their sequence
   * numbers, and the snapshot keeps compactions from erasing those numbers.
   */
  private final Snapshot moment;

  private RocksDB.@Nullable LiveFiles files;
  private boolean hasLaterWrites;
  private boolean keepsFiles;
  private boolean released;

  RocksCheckpoint(RocksDB rocks, BooleanSupplier isClosing) throws RocksDBException {
    this.rocks = rocks;
    this.isClosing = isClosing;
    earlierErrors = rocks.getLongProperty(ERRORS);
    flush(false);
    moment = rocks.getSnapshot();
  }

  /**
   * Waits until the earlier memtables are flushed, and keeps RocksDB from deleting the table files.
   * From then on, RocksDB may flush later writes.
   */
  synchronized void pin() throws RocksDBException {
    if (keepsFiles || released) {
      return;
    }
    awaitFlush();
    rocks.disableFileDeletions();
    keepsFiles = true;
    RocksDB.LiveFiles live = rocks.getLiveFiles(false);
    long last = moment.getSequenceNumber();
    hasLaterWrites =
        rocks.getLiveFilesMetaData().stream().anyMatch(file -> file.largestSeqno() > last);
    files = live;
  }

  /**
   * Waits for the flush by polling, because RocksDB cannot wait for one flush without starting
   * another.
   */
  private void awaitFlush() throws RocksDBException {
    for (int polls = 0; rocks.getLongProperty("rocksdb.num-immutable-mem-table") > 0; polls++) {
      if (polls == MAX_POLLS
          || isClosing.getAsBoolean()
          || rocks.getLongProperty(ERRORS) > earlierErrors) {
        flush(true); // throws the error that blocks the flush
        return;
      }
      LockSupport.parkNanos(POLL_NANOS);
    }
  }

  private void flush(boolean wait) throws RocksDBException {
    try (FlushOptions options = new FlushOptions()) {
      rocks.flush(options.setAllowWriteStall(true).setWaitForFlush(wait));
    }
  }

  private synchronized RocksDB.LiveFiles pinnedFiles() throws RocksDBException, IOException {
    pin();
    if (files == null || hasLaterWrites) {
      throw new IOException("RocksDB has no files that hold exactly the writes of this commit");
    }
    return files;
  }

  /** Creates a directory with a database that shares the table files. */
  void writeTo(Path target) throws RocksDBException, IOException {
    RocksDB.LiveFiles live = pinnedFiles();
    Files.createDirectory(target);
    for (String listed : live.files) {
      Path file = Path.of(rocks.getName(), listed);
      String name = String.valueOf(file.getFileName());
      if (name.endsWith(".sst")) {
        Files.createLink(target.resolve(name), file);
      } else if (name.startsWith("MANIFEST-")) {
        try (InputStream in = Files.newInputStream(file)) { // omit what was appended after pin()
          Files.write(target.resolve(name), in.readNBytes(Math.toIntExact(live.manifestFileSize)));
        }
        Files.writeString(target.resolve("CURRENT"), name + "\n");
      } else if (!name.equals("CURRENT")) {
        Files.copy(file, target.resolve(name));
      }
    }
  }

  void release() throws RocksDBException {
    synchronized (this) {
      if (released) {
        return;
      }
      released = true;
      rocks.releaseSnapshot(moment);
      if (!keepsFiles) {
        return;
      }
    }
    rocks.enableFileDeletions(); // outside the lock, so that deleting files does not block writes
  }
}
