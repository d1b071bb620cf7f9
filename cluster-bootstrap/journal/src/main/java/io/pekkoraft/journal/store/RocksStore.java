package io.pekkoraft.journal.store;

import io.pekkoraft.api.CapturedFiles;
import io.pekkoraft.api.PreparedCommit;
import io.pekkoraft.persistence.file.DirectoryStorage;
import io.pekkoraft.persistence.file.StateFile;
import io.pekkoraft.persistence.file.Storage;
import io.pekkoraft.persistence.file.TransientIoException;
import io.pekkoraft.persistence.file.UnreadableBlockException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The production store. It writes to a working RocksDB database whose write-ahead log is off,
 * because the Raft log already has every write. RocksDB may flush at any time, so the working files
 * can hold half a transaction. A commit is therefore a checkpoint: a directory that holds hard
 * links to RocksDB's immutable files, and the position up to which the Raft log has been applied.
 * Opening or rolling back replaces the working database with the last commit, so the writes since
 * that commit are lost.
 *
 * <p>This class references no RocksDB types, so it can be loaded without RocksDB and report that
 * the library is missing.
 */
public final class RocksStore implements OrderedStore {
  private static final Logger LOG = LoggerFactory.getLogger(RocksStore.class);
  private static final String WORK = "work";

  /** A directory that {@link #purge} used in release 0.3.0, and may have left behind. */
  private static final String PURGE = "purge";

  /**
   * The settings that the stores of a process share: the limits on off-heap memory, and the age at
   * which files are compacted.
   *
   * @param cache the cache for data blocks, indexes and bloom filters
   * @param writeBufferBytes the memory for writes that are not in a file yet. A scan retains the
   *     buffers that existed at its start, so a long scan can double this amount
   * @param rewriteAfter the age at which a file is compacted, which drops its deleted values
   * @param stores how many stores there are. Each gets a fixed, equal share of {@code
   *     writeBufferBytes}. The memory is not pooled, because a commit has to know when RocksDB may
   *     flush a store's buffer
   */
  public record Settings(
      SharedCache cache, long writeBufferBytes, Duration rewriteAfter, int stores) {
    /** Creates the settings for a single store. */
    public Settings(long cacheBytes, long writeBufferBytes, Duration rewriteAfter) {
      this(new SharedCache(cacheBytes), writeBufferBytes, rewriteAfter, 1);
    }

    public Settings {
      if (cache.bytes() < 1 << 20 || writeBufferBytes < 1 << 20) {
        throw new IllegalArgumentException(
            "The cache and the write buffers of the journal's store need at least 1 MiB each, but"
                + " have %d and %d bytes.".formatted(cache.bytes(), writeBufferBytes));
      }
      if (rewriteAfter.toSeconds() < 1) {
        throw new IllegalArgumentException(
            "The journal's store can rewrite files after 1 s at the earliest, not after "
                + rewriteAfter);
      }
    }
  }

  private final Path directory;
  private final Storage lock;
  private final CommitDirectories commits;
  private final RocksOptions options;
  private final ReadWatch reads;
  private final PendingWrites pending = new PendingWrites();
  private final BackgroundRuns purges = new BackgroundRuns("pekko-raft-journal-purge");
  private final BackgroundRuns checks = new BackgroundRuns("pekko-raft-journal-check");

  /** The working database. After a failed rollback, it stays closed until a rollback succeeds. */
  private volatile RocksDatabase working;

  /** Whether the working database may differ from the last commit. */
  private boolean changed;

  /**
   * The commit that another thread may be writing. Call {@link #finishCommit} before using {@link
   * #commits}.
   */
  private @Nullable RocksCommit prepared;

  /**
   * Whether RocksDB has refused the writes that are buffered in {@link #pending}, as it does when
   * the disk is full. Scans fail in this state. While the flag is set, {@link #write} offers the
   * buffered writes to RocksDB again before it buffers another one. If RocksDB still refuses them,
   * the member stops, and clients switch to other members.
   */
  private boolean isPendingRefused;

  private boolean closed;

  private RocksStore(
      Path directory,
      Storage lock,
      CommitDirectories commits,
      RocksOptions options,
      ReadWatch reads)
      throws IOException {
    this.directory = directory;
    this.lock = lock;
    this.commits = commits;
    this.options = options;
    this.reads = reads;
    this.working = openLastCommit();
  }

  /**
   * Opens a store at its last commit, and locks its directory, which is created if necessary.
   *
   * @param reads watches the files whose reads fail, also if the store then cannot be opened
   * @throws IOException if RocksDB cannot be loaded, or the directory is in use, damaged, or of a
   *     newer format
   */
  public static RocksStore open(Path directory, Settings settings, ReadWatch reads)
      throws IOException {
    return open(directory, settings, reads, CommitDirectories.Flush.REAL);
  }

  /** Opens a store for a caller that does not try again if that fails. */
  public static RocksStore open(Path directory, Settings settings) throws IOException {
    return open(directory, settings, new ReadWatch());
  }

  static RocksStore open(
      Path directory, Settings settings, ReadWatch reads, CommitDirectories.Flush disk)
      throws IOException {
    RocksLibrary.load();
    Path root = directory.toAbsolutePath().normalize();
    Storage lock = DirectoryStorage.open(root);
    RocksOptions options = new RocksOptions(root, settings);
    try {
      StoreFormat.require(lock, "rocksdb");
      CommitDirectories commits = new CommitDirectories(root, disk, reads);
      CommitDirectories.deleteTree(root.resolve(PURGE));
      CheckpointFiles.deleteLeftovers(root);
      commits.requireHardLinks();
      return new RocksStore(root, lock, commits, options, reads);
    } catch (IOException | RuntimeException e) {
      options.close();
      lock.close();
      if (e instanceof UnreadableBlockException block) {
        throw reads.failed(root, Path.of(block.file()), block);
      }
      throw e;
    }
  }

  @Override
  public synchronized byte @Nullable [] get(byte[] key) {
    PendingWrites.Write write = pending.find(key);
    return write == null ? working.get(key) : write.value();
  }

  @Override
  public void scan(byte[] from, byte[] to, Visitor visitor) {
    withAllWrites().scan(from, to, false, visitor);
  }

  @Override
  public boolean scanBounded(byte[] from, byte[] to, int maxDeleted, Visitor visitor) {
    return withAllWrites().scanBounded(from, to, maxDeleted, visitor);
  }

  @Override
  public void scanBackward(byte[] from, byte[] to, Visitor visitor) {
    withAllWrites().scan(from, to, true, visitor);
  }

  @Override
  public StoreView capture() {
    return withAllWrites().capture();
  }

  @Override
  public void put(byte[] key, byte[] value) {
    write(key, value);
  }

  @Override
  public void delete(byte[] key) {
    write(key, null);
  }

  @Override
  public synchronized void deleteRange(byte[] from, byte[] to) {
    changed = true;
    withAllWrites().deleteRange(from, to);
  }

  private synchronized void write(byte[] key, byte @Nullable [] value) {
    if (working.isClosed()) {
      throw StoreErrors.closed(directory);
    }
    if (pending.isFull() || isPendingRefused) {
      withAllWrites();
    }
    changed = true;
    pending.add(key, value);
  }

  /** Hands the pending writes to the working database, and returns that database. */
  private synchronized RocksDatabase withAllWrites() {
    if (!pending.isEmpty()) {
      isPendingRefused = true;
      working.write(pending);
      isPendingRefused = false;
      pending.clear();
    }
    return working;
  }

  @Override
  public synchronized void commit(byte[] place) throws IOException {
    try {
      prepareCommit(place).complete();
    } finally {
      finishCommit();
    }
  }

  @Override
  public synchronized PreparedCommit prepareCommit(byte[] place) throws IOException {
    requireOpen();
    finishCommit();
    try {
      prepared = new RocksCommit(withAllWrites(), commits, place);
    } catch (StoreException e) {
      throw new IOException(e.getMessage(), e);
    }
    changed = false;
    return prepared;
  }

  private void finishCommit() {
    if (prepared == null) {
      return;
    }
    if (!prepared.finish()) {
      changed = true;
    }
    prepared = null;
  }

  @Override
  public synchronized long sizeBytes() {
    return working.sizeBytes();
  }

  @Override
  public synchronized byte @Nullable [] rollback() throws IOException {
    requireOpen();
    closeDatabases();
    working = openLastCommit();
    changed = false;
    return commits.lastPlace();
  }

  @Override
  public void replaceAll(Entries sorted) throws IOException {
    synchronized (this) {
      requireOpen();
      closeDatabases();
      CommitDirectories.deleteTree(directory.resolve(WORK));
      commits.addEmpty();
      rollback();
    }
    for (var entry = sorted.next(); entry != null; entry = sorted.next()) {
      put(entry.getKey(), entry.getValue());
    }
  }

  @Override
  public synchronized CapturedFiles captureFiles() throws IOException {
    requireOpen();
    finishCommit();
    return CheckpointFiles.create(directory, withAllWrites());
  }

  @Override
  public synchronized void restoreFiles(List<StateFile> files) throws IOException {
    if (!CheckpointFiles.isCheckpoint(files)) {
      replaceAll(EntryFiles.read(files));
      return;
    }
    replaceAll(() -> null);
    closeDatabases();
    CheckpointFiles.install(files, directory.resolve(WORK));
    try {
      working = RocksDatabase.open(options, directory.resolve(WORK), directory, reads);
    } catch (TransientIoException e) {
      reads.forget(); // the next attempt verifies the snapshot, and finds a bad block in it
      throw e;
    }
    changed = true;
  }

  @Override
  public List<Path> reusableFiles() throws IOException {
    return CheckpointFiles.tablesOf(directory.resolve(WORK));
  }

  /**
   * {@inheritDoc}
   *
   * <p>This rewrites the whole store, a few files at a time. After each step, a commit releases the
   * old files, so the disk needs extra room only for the files of one step.
   */
  @Override
  public CompletionStage<Void> purge(Committer committer) {
    return purges.request(() -> purgeNow(committer));
  }

  @Override
  public CompletionStage<Void> verify() {
    return checks.request(() -> TableCheck.run(working, directory.resolve(WORK), reads));
  }

  @Override
  public @Nullable IOException damage() {
    IOException corruption = working.damage();
    return corruption != null ? corruption : reads.damage();
  }

  private void purgeNow(Committer committer) throws IOException {
    while (true) {
      RocksDatabase database = currentDatabase();
      try {
        byte[] from = {};
        while (from != null) {
          from = database.rewriteSome(from);
          releaseOldFiles(database, committer);
        }
        return;
      } catch (StoreException e) {
        if (currentDatabase() == database || TransientIoException.isCauseOf(e)) {
          throw e;
        }
        // A rollback or a restore has replaced the working database, so begin again.
      }
    }
  }

  /** Commits again, because the last commit still links to the files from before the rewrite. */
  private void releaseOldFiles(RocksDatabase rewritten, Committer committer) throws IOException {
    synchronized (this) {
      requireOpen(rewritten);
      finishCommit();
      byte[] place = commits.lastPlace();
      if (place == null) {
        return;
      }
      if (!changed) {
        commit(place);
        return;
      }
    }
    try {
      committer.commit().toCompletableFuture().join();
    } catch (CompletionException e) {
      throw new IOException(
          "The purge of the journal's store in %s cannot go on without a commit: %s"
              .formatted(directory, e.getCause()),
          e);
    }
    requireOpen(rewritten);
  }

  @Override
  public synchronized void close() {
    if (closed) {
      return;
    }
    closed = true;
    closeDatabases();
    reads.forget();
    options.close();
    try (lock) {
      CommitDirectories.deleteTree(directory.resolve(WORK));
    } catch (IOException e) {
      LOG.warn("The journal's store in {} could not remove its working files", directory, e);
    }
  }

  private RocksDatabase openLastCommit() throws IOException {
    try {
      commits.settle();
    } catch (IOException e) {
      throw StoreErrors.failed(directory, e);
    }
    commits.copyLastTo(directory.resolve(WORK));
    return RocksDatabase.open(options, directory.resolve(WORK), directory, reads);
  }

  private void closeDatabases() {
    finishCommit();
    pending.clear();
    working.close();
  }

  private synchronized RocksDatabase currentDatabase() {
    return working;
  }

  private void requireOpen() {
    if (closed) {
      throw StoreErrors.closed(directory);
    }
  }

  private void requireOpen(RocksDatabase database) {
    if (database.isClosed()) {
      throw StoreErrors.closed(directory);
    }
  }
}
