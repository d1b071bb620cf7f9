package io.pekkoraft.journal.store;

import io.pekkoraft.journal.store.StoreView.Visitor;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.rocksdb.Checkpoint;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.CompactRangeOptions.BottommostLevelCompaction;
import org.rocksdb.FlushOptions;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Snapshot;
import org.rocksdb.Status;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/**
 * One open RocksDB database, which any thread may use or close at any time.
 *
 * <p>Using a freed native handle would crash the JVM. So every native call holds the read lock, and
 * {@link #close} takes the write lock and frees the handles of all views and scans. Visitors run
 * without the lock, so a slow one does not delay closing. Failures are {@link StoreException}s.
 */
final class RocksDatabase implements AutoCloseable {
  /**
   * Recognizes a failed disk read by its error message, because RocksDB has no status code for it.
   * These words come from RocksDB and not from the operating system, so they do not depend on the
   * locale. The group is the name of the file.
   */
  private static final Pattern FAILED_READ =
      Pattern.compile("While (?:pread|reading file).*?/([\\w.-]+): ");

  private final RocksDB rocks;
  private final Path directory;
  private final Path store;
  private final ReadWatch reads;
  private final WriteOptions withoutLog = new WriteOptions().setDisableWAL(true);
  private final ReadWriteLock lock = new ReentrantReadWriteLock();
  private final Set<Reader> readers = ConcurrentHashMap.newKeySet();
  private volatile boolean closed;
  private volatile @Nullable IOException damage;

  /** How much may be written to a new memtable without any risk that RocksDB flushes it. */
  private final long safeBytes;

  private final Object checkpointLock = new Object();
  private volatile @Nullable RocksCheckpoint begun;
  private volatile boolean rewriting;
  private long bytesSinceCheckpoint;

  private RocksDatabase(
      RocksDB rocks, Path directory, Path store, ReadWatch reads, long memtableBytes) {
    this.safeBytes = memtableBytes / 2;
    this.rocks = rocks;
    this.directory = directory;
    this.store = store;
    this.reads = reads;
  }

  /** Opens or creates the database in {@code directory}. Error messages name {@code store}. */
  static RocksDatabase open(RocksOptions options, Path directory, Path store, ReadWatch reads)
      throws IOException {
    try {
      return new RocksDatabase(
          RocksDB.open(options.get(), directory.toString()),
          directory,
          store,
          reads,
          options.get().writeBufferSize());
    } catch (RocksDBException e) {
      throw explain(e, directory, store, reads);
    }
  }

  byte @Nullable [] get(byte[] key) {
    return read(() -> rocks.get(key));
  }

  void write(PendingWrites writes) {
    byte[] serialized = writes.toBatch();
    run(() -> {
      beforeWriting(writes.memtableBytes());
      try (WriteBatch batch = new WriteBatch(serialized)) {
        rocks.write(withoutLog, batch);
      }
    });
  }

  void deleteRange(byte[] from, byte[] to) {
    run(() -> {
      if (Arrays.compareUnsigned(from, to) < 0) {
        beforeWriting(2 * safeBytes / RocksOptions.RANGE_DELETIONS + from.length + to.length);
        rocks.deleteRange(withoutLog, from, to);
      }
    });
  }

  void scan(byte[] from, byte[] to, boolean backward, Visitor visitor) {
    visit(call(() -> register(new Cursor(null, from, to, backward, RocksScan.UNBOUNDED))), visitor);
  }

  boolean scanBounded(byte[] from, byte[] to, int maxDeleted, Visitor visitor) {
    return visit(call(() -> register(new Cursor(null, from, to, false, maxDeleted))), visitor);
  }

  StoreView capture() {
    return call(() -> register(new View()));
  }

  /** Flushes all writes, and creates a directory with a database that shares the table files. */
  void checkpoint(Path directory) {
    run(() -> {
      try (FlushOptions flush = new FlushOptions().setAllowWriteStall(true);
          Checkpoint checkpoint = Checkpoint.create(rocks)) {
        rocks.flush(flush);
        checkpoint.createCheckpoint(directory.toString());
      }
    });
  }

  /**
   * Begins a checkpoint. Call this only when no write is in progress and the previous checkpoint
   * has ended.
   */
  RocksCheckpoint beginCheckpoint() {
    synchronized (checkpointLock) {
      RocksCheckpoint checkpoint = call(() -> new RocksCheckpoint(rocks, this::isClosed));
      begun = checkpoint;
      bytesSinceCheckpoint = rewriting ? safeBytes : 0; // a rewrite may flush at any time
      return checkpoint;
    }
  }

  void writeCheckpoint(RocksCheckpoint checkpoint, Path directory) {
    run(() -> checkpoint.writeTo(directory));
    verifyCheckpoint(directory);
    run(() -> LastLevel.fillIfNeeded(rocks));
  }

  /**
   * Checks that a checkpoint can be opened. The check must happen before the checkpoint replaces
   * the previous one, because the previous checkpoint and part of the Raft log are then deleted.
   */
  void verifyCheckpoint(Path directory) {
    run(() -> CheckpointFiles.verifyManifest(directory));
  }

  void endCheckpoint(RocksCheckpoint checkpoint) {
    begun = null;
    run(checkpoint::release);
  }

  private void beforeWriting(long bytes) throws RocksDBException {
    bytesSinceCheckpoint += bytes;
    if (bytesSinceCheckpoint > safeBytes) {
      pinCheckpoint();
    }
  }

  private void pinCheckpoint() throws RocksDBException {
    RocksCheckpoint checkpoint = begun;
    if (checkpoint != null) {
      checkpoint.pin();
    }
  }

  /**
   * Rewrites a few files to drop their deleted and overwritten values, and removes the old files.
   *
   * @return the key from which to go on, or null at the end
   */
  byte @Nullable [] rewriteSome(byte[] from) throws IOException {
    awaitReaders(); // a compaction keeps the values that a view can see
    long free = Files.getFileStore(store).getUsableSpace();
    RewriteStep step = RewriteStep.from(from, tables(), free);
    if (free < Math.min(step.bytes(), RocksOptions.TABLE_BYTES)) {
      throw new IOException(
          ("The journal's store in %s cannot be purged, because only %d MiB of its disk are free."
                  + " Free at least %d MiB, and try again.")
              .formatted(store, free >> 20, RocksOptions.TABLE_BYTES >> 20));
    }
    synchronized (checkpointLock) {
      rewriting = true;
    }
    try {
      run(this::pinCheckpoint);
      compact(from.length == 0 ? null : from, step.last());
    } finally {
      rewriting = false;
    }
    return step.next();
  }

  private void compact(byte @Nullable [] first, byte @Nullable [] last) {
    run(() -> {
      try (CompactRangeOptions all = new CompactRangeOptions()) {
        all.setBottommostLevelCompaction(BottommostLevelCompaction.kForce);
        rocks.compactRange(rocks.getDefaultColumnFamily(), first, last, all);
      }
    });
    awaitReaders(); // an open scan keeps the old files from being deleted
    run(() -> {
      rocks.disableFileDeletions();
      rocks.enableFileDeletions(); // this removes the obsolete files now
    });
  }

  /** Returns the table files, excluding those that are still being written. */
  List<LiveFileMetaData> tables() {
    return call(rocks::getLiveFilesMetaData);
  }

  long sizeBytes() {
    return call(() -> rocks.getLongProperty("rocksdb.live-sst-files-size"));
  }

  private void awaitReaders() {
    List.copyOf(readers).forEach(reader -> reader.released.join());
  }

  /**
   * Returns the corruption detected so far, or null. If a background compaction finds corruption,
   * this method reports it only after the next write has failed.
   */
  @Nullable IOException damage() {
    return damage;
  }

  boolean isClosed() {
    return closed;
  }

  @Override
  public synchronized void close() {
    if (closed) {
      return;
    }
    closed = true;
    rocks.cancelAllBackgroundWork(false); // ends a rewrite, which holds the read lock
    lock.writeLock().lock();
    try {
      readers.forEach(Reader::release);
      withoutLog.close();
      rocks.close();
    } finally {
      lock.writeLock().unlock();
    }
  }

  private interface NativeCall<T> {
    @Nullable T call() throws RocksDBException;
  }

  private interface NativeAction {
    void run() throws RocksDBException, IOException;
  }

  private <T> T call(NativeCall<T> call) {
    return Objects.requireNonNull(callOrNull(call, false));
  }

  private <T> @Nullable T read(NativeCall<T> call) {
    return callOrNull(call, true);
  }

  private <T> @Nullable T callOrNull(NativeCall<T> call, boolean onlyReads) {
    lock.readLock().lock();
    try {
      if (closed) {
        throw StoreErrors.closed(store);
      }
      return call.call();
    } catch (RocksDBException e) {
      if (closed) {
        throw StoreErrors.closed(store);
      }
      boolean needsRollback = !onlyReads || queryNeedsRollback(e, reads);
      throw new StoreException(noteFailure(e), needsRollback);
    } finally {
      lock.readLock().unlock();
    }
  }

  /**
   * A failed read is left to the watch, unless the watch could not repeat the previous failure. In
   * all other cases only a rollback helps, which opens the files again and finds missing ones.
   */
  static boolean queryNeedsRollback(RocksDBException e, ReadWatch reads) {
    return !FAILED_READ.matcher(String.valueOf(e.getMessage())).find() || reads.foundNothing();
  }

  /** Converts a failure to a descriptive exception, and records it if it indicates corruption. */
  IOException noteFailure(RocksDBException e) {
    IOException failure = explain(e, directory, store, reads);
    if (failure instanceof StoreDamagedException) {
      damage = failure;
    }
    return failure;
  }

  private void run(NativeAction action) {
    call(() -> {
      try {
        action.run();
      } catch (IOException e) {
        throw new StoreException(StoreErrors.failed(store, e));
      }
      return true;
    });
  }

  private static IOException explain(
      RocksDBException e, Path directory, Path store, ReadWatch reads) {
    Matcher failedRead = FAILED_READ.matcher(String.valueOf(e.getMessage()));
    if (failedRead.find()) {
      // A checkpoint's tables are links to those of this database, and have the same names.
      return reads.failed(store, directory.resolve(failedRead.group(1)), e);
    }
    Status status = e.getStatus();
    if (status != null && status.getCode() == Status.Code.Corruption) {
      return StoreErrors.damaged(store, String.valueOf(e.getMessage()), e);
    }
    return status != null && status.getSubCode() == Status.SubCode.NoSpace
        ? StoreErrors.full(store, e)
        : StoreErrors.failed(store, e);
  }

  private <R extends Reader> R register(R reader) {
    readers.add(reader);
    return reader;
  }

  private boolean visit(Cursor cursor, Visitor visitor) {
    try (cursor) {
      Map.Entry<byte[], byte[]> entry;
      do {
        entry = read(cursor.scan::next);
      } while (entry != null && visitor.visit(entry.getKey(), entry.getValue()));
      return !cursor.scan.gaveUp();
    }
  }

  /** Owns native handles that must be freed before the database is closed. */
  private abstract class Reader implements AutoCloseable {
    final CompletableFuture<Boolean> released = new CompletableFuture<>();

    abstract void free();

    /** The caller holds the read lock or the write lock. */
    final synchronized void release() {
      if (!released.isDone()) {
        free();
        readers.remove(this);
        released.complete(true);
      }
    }

    @Override
    public final void close() {
      lock.readLock().lock();
      try {
        release();
      } finally {
        lock.readLock().unlock();
      }
    }
  }

  private final class Cursor extends Reader {
    final RocksScan scan;

    Cursor(@Nullable Snapshot snapshot, byte[] from, byte[] to, boolean backward, int maxDeleted) {
      scan = new RocksScan(rocks, snapshot, from, to, backward, maxDeleted);
    }

    @Override
    void free() {
      scan.free();
    }
  }

  private final class View extends Reader implements StoreView {
    private final Snapshot snapshot = rocks.getSnapshot();
    private final ReadOptions options = new ReadOptions().setSnapshot(snapshot);

    @Override
    public byte @Nullable [] get(byte[] key) {
      return read(whileOpen(() -> rocks.get(options, key)));
    }

    @Override
    public void scan(byte[] from, byte[] to, Visitor visitor) {
      visit(
          call(
              whileOpen(
                  () -> register(new Cursor(snapshot, from, to, false, RocksScan.UNBOUNDED)))),
          visitor);
    }

    @Override
    public boolean scanBounded(byte[] from, byte[] to, int maxDeleted, Visitor visitor) {
      return visit(
          call(whileOpen(() -> register(new Cursor(snapshot, from, to, false, maxDeleted)))),
          visitor);
    }

    @Override
    public void scanBackward(byte[] from, byte[] to, Visitor visitor) {
      visit(
          call(
              whileOpen(() -> register(new Cursor(snapshot, from, to, true, RocksScan.UNBOUNDED)))),
          visitor);
    }

    private <T> NativeCall<T> whileOpen(NativeCall<T> read) {
      return () -> {
        synchronized (this) {
          if (released.isDone()) {
            throw StoreErrors.closed(store);
          }
          return read.call();
        }
      };
    }

    @Override
    void free() {
      options.close();
      rocks.releaseSnapshot(snapshot);
    }
  }
}
