package io.pekkoraft.persistence.wal.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pekkoraft.persistence.file.Storage;
import io.pekkoraft.persistence.file.StorageFile;
import io.pekkoraft.persistence.file.StorageProvider;
import io.pekkoraft.persistence.file.TransientIoException;
import io.pekkoraft.persistence.wal.format.BatchHeader;
import io.pekkoraft.persistence.wal.format.EventRecord;
import io.pekkoraft.persistence.wal.format.FileWindow;
import io.pekkoraft.persistence.wal.format.LogEnd;
import io.pekkoraft.persistence.wal.format.RecordFormat;
import io.pekkoraft.persistence.wal.format.SegmentFormat;
import io.pekkoraft.persistence.wal.format.WalDamagedException;
import io.pekkoraft.persistence.wal.format.WalException;
import io.pekkoraft.persistence.wal.index.RecordLocation;
import io.pekkoraft.persistence.wal.index.RecordReader;
import io.pekkoraft.persistence.wal.index.WalIndex;
import io.pekkoraft.persistence.wal.recovery.OpeningProgress;
import io.pekkoraft.persistence.wal.recovery.RecoveredWal;
import io.pekkoraft.persistence.wal.recovery.SetAsideFiles;
import io.pekkoraft.persistence.wal.recovery.WalRecovery;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The write-ahead log in one directory. This class does not depend on Pekko. Thread-safe. After
 * damage or a failed flush, all writes fail with {@link WalFailedException}, but durable events
 * remain readable.
 */
public final class WalStore implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(WalStore.class);

  /**
   * The number of events that a replay looks up in the index at a time. Their segments cannot be
   * deleted until the replay has read these events.
   */
  static final int REPLAY_STEP = 512;

  private static final int REPLAY_WINDOW = 128 << 10;
  private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

  private final Storage storage;
  private final WalIndex index;
  private final WalWriter writer;
  private final Housekeeping deletions;
  private final AtomicBoolean closed = new AtomicBoolean();

  private WalStore(Storage storage, WalIndex index, WalWriter writer, Housekeeping deletions) {
    this.storage = storage;
    this.index = index;
    this.writer = writer;
    this.deletions = deletions;
  }

  /**
   * Opens and fully verifies the log in the configured directory, or creates a log if there is
   * none. Blocks.
   *
   * @throws WalException if the log is too damaged to open or has an unsupported version, or if the
   *     directory holds other files instead of a log
   * @throws IOException if the storage fails, or the directory is in use
   */
  public static WalStore open(
      WalSettings settings, StorageProvider provider, WalExecutors executors) throws IOException {
    return open(settings, provider, executors, new OpeningProgress());
  }

  /** Opens the log, and reports its progress. */
  public static WalStore open(
      WalSettings settings,
      StorageProvider provider,
      WalExecutors executors,
      OpeningProgress progress)
      throws IOException {
    Storage storage = provider.open(settings.directory());
    boolean opened = false;
    try {
      RecoveredWal recovered = WalRecovery.recoverOrSalvage(storage, progress);
      if (recovered == null) {
        UUID store = SegmentFiles.createStore(storage, settings.segmentSize());
        recovered =
            RecoveredWal.sound(
                store, new WalIndex(), LogEnd.NONE, 1, SegmentFormat.HEADER_BYTES, true);
      } else if (recovered.fresh()) {
        int size = settings.segmentSize() + catalogueBytes(recovered.index());
        SegmentFiles.create(storage, recovered.store(), recovered.segment(), size);
      }
      WalIndex index = recovered.index();
      boolean hasLostAll =
          recovered.end().equals(LogEnd.NONE)
              && storage.list().stream().anyMatch(SetAsideFiles::isSetAside);
      if (hasLostAll) {
        index.lose("");
      }
      WalLog log = WalLog.open(storage, recovered);
      WalWriter writer = new WalWriter(settings, storage, executors, index, log);
      opened = true;
      WalStore opening = new WalStore(storage, index, writer, writer.housekeeping());
      if (recovered.isSalvaged() || hasLostAll) {
        opening.recordSalvage(recovered);
      }
      return opening;
    } finally {
      if (!opened) {
        storage.close();
      }
    }
  }

  private static int catalogueBytes(WalIndex index) {
    long[] bytes = {0};
    index.forEachId((id, highest, deletedTo) -> bytes[0] += catalogueBytes(id));
    index.lost().forEach(id -> bytes[0] += catalogueBytes(id));
    return Math.toIntExact(
        (bytes[0] / BatchHeader.SECTOR + 1 + index.liveSegments().size()) * BatchHeader.SECTOR);
  }

  private static int catalogueBytes(String id) {
    return RecordFormat.encodedLength(id.getBytes(UTF_8));
  }

  /**
   * Handles the damage that was found when the log was opened. It schedules copying the events out
   * of the damaged segments, and records the losses so that they are still known after a restart.
   */
  private void recordSalvage(RecoveredWal recovered) {
    deletions.evacuate(recovered.damaged());
    writeFindings(recovered.missing());
  }

  private void writeFindings(Set<Long> missing) {
    WalCallback stated =
        failure -> {
          if (failure instanceof WalFullException) {
            writer.executors().timer().after(RETRY_DELAY, () -> writeFindings(missing));
          }
        };
    writer.submit(new Operations.Findings(missing, stated));
  }

  /**
   * Returns the sorted ids that may have lost events. The empty string stands for all ids that the
   * log does not know.
   */
  public Set<String> lost() {
    return index.lost();
  }

  /** Records that events of an id may be lost. */
  public void lose(String persistenceId, WalCallback outcome) {
    index.lose(persistenceId);
    writer.submit(new Operations.Findings(Set.of(), outcome));
  }

  /**
   * Returns whether the id is rejected only because the log does not know it. After some kinds of
   * damage, the log assumes that every unknown id has lost events.
   */
  public boolean isOnlySuspected(String persistenceId) {
    return index.isLost(persistenceId) && !index.lost().contains(persistenceId);
  }

  /** Records that an id is new, so that the log accepts its events even after damage. */
  public void neverUsed(String persistenceId, WalCallback outcome) {
    writer.submit(new Operations.NeverUsed(persistenceId, persistenceId.getBytes(UTF_8), outcome));
  }

  /**
   * Runs a task that submits operations, as soon as the write queue is below its limit. Tasks run
   * in order, on the caller's thread or the writer's executor.
   */
  public void whenRoom(Runnable task) {
    writer.whenRoom(task);
  }

  /** Writes events atomically, and calls {@code outcome} when they are durable. */
  public void write(List<EventRecord> events, WalCallback outcome) {
    writer.submit(new Operations.Write(events, outcome));
  }

  /** Deletes events up to a sequence number. The highest sequence number is retained. */
  public void deleteTo(String persistenceId, long sequenceNr, WalCallback outcome) {
    writer.submit(Operations.Delete.of(persistenceId, sequenceNr, outcome));
  }

  /**
   * Starts a scrub, which physically erases the events that were deleted before this call. It
   * replaces all files that may still hold their bytes.
   *
   * @return a future with the names of the files that were set aside after damage. Those files are
   *     not erased. The caller can cancel the scrub by completing the future. The future never
   *     completes if the store fails or the disk stays full
   */
  public CompletableFuture<List<String>> scrub() {
    CompletableFuture<List<String>> result = new CompletableFuture<>();
    writer.tell(() -> new Scrub(writer, result).start());
    return result;
  }

  /**
   * Passes each id to the visitor, with its highest sequence number and the sequence number up to
   * which its events are deleted.
   */
  public void forEachId(WalIndex.CatalogueVisitor visitor) {
    index.forEachId(visitor);
  }

  /** Calls {@code outcome} when all previously submitted operations have completed. */
  public void afterOutstanding(WalCallback outcome) {
    writer.submit(new Operations.Barrier(outcome));
  }

  /**
   * Returns the highest durable sequence number, or 0 if there is none.
   *
   * @throws EventsLostException if events of the id may be lost
   */
  public long highest(String persistenceId) {
    requireWhole(persistenceId);
    return index.highest(persistenceId);
  }

  /** Throws {@link EventsLostException} if events of the id may be lost. */
  public void requireWhole(String persistenceId) {
    if (index.isLost(persistenceId)) {
      throw new EventsLostException(storage.describe(), persistenceId);
    }
  }

  /**
   * Passes events to {@code consumer} in sequence number order, on the caller's thread. Memory use
   * is bounded.
   *
   * @param to the last sequence number, inclusive
   * @param max the maximum number of events
   * @throws EventsLostException before any event is delivered, if events of the id may be lost
   */
  public void replay(
      String persistenceId, long from, long to, long max, Consumer<EventRecord> consumer)
      throws IOException {
    requireWhole(persistenceId);
    try (Reader reader = new Reader(persistenceId)) {
      long next = from;
      long left = max;
      while (left > 0) {
        List<RecordLocation> step =
            index.pin(persistenceId, next, to, (int) Math.min(REPLAY_STEP, left));
        if (step.isEmpty()) {
          return;
        }
        reader.discardReadAhead();
        try {
          for (RecordLocation location : step) {
            consumer.accept(reader.read(location));
          }
        } finally {
          index.unpin(step).forEach(deletions::deleteSegment);
        }
        left -= step.size();
        next = step.get(step.size() - 1).sequenceNr() + 1;
      }
    }
  }

  /** Reads one id's records, and keeps the current segment open. */
  private final class Reader implements AutoCloseable {
    private final String persistenceId;
    private @Nullable StorageFile file;
    private @Nullable FileWindow window;
    private long segment;

    Reader(String persistenceId) {
      this.persistenceId = persistenceId;
    }

    EventRecord read(RecordLocation location) throws IOException {
      if (writer.isClosed()) {
        throw writer.closedException();
      }
      try {
        FileWindow open = windowOf(location.segment());
        int at = RecordReader.load(open, persistenceId, location);
        return RecordFormat.decode(open.bytes(), at);
      } catch (IOException | WalDamagedException failed) {
        if (writer.isClosed()) {
          throw writer.closedException(); // the file was closed during the read
        }
        if (!TransientIoException.isCauseOf(failed)) {
          writer.fail(failed);
        }
        throw failed;
      }
    }

    /**
     * Must be called after each index lookup. When the read-ahead buffer was filled, it may have
     * read past the end of the log. Those bytes are stale if events have since been written or
     * copied there.
     */
    void discardReadAhead() {
      FileWindow open = window;
      if (open != null) {
        open.clear();
      }
    }

    private FileWindow windowOf(long wanted) throws IOException {
      FileWindow open = window;
      if (open == null || segment != wanted) {
        close();
        StorageFile opened = storage.openForReading(SegmentFormat.fileName(wanted));
        file = opened;
        open = new FileWindow(opened, REPLAY_WINDOW);
        window = open;
        segment = wanted;
      }
      return open;
    }

    @Override
    public void close() throws IOException {
      StorageFile open = file;
      file = null;
      window = null;
      if (open != null) {
        open.close();
      }
    }
  }

  /** Returns the exception of a failed or closed store, or null if the store is healthy. */
  public @Nullable WalException ended() {
    return writer.ended();
  }

  /** Runs a task in the background when damage is detected. The task may close the store. */
  public void afterDamage(Runnable task) {
    writer.afterDamage(task);
  }

  public WalCounters counters() {
    return writer.counters();
  }

  /** Returns the free space on the store's disk. */
  public long usableBytes() throws IOException {
    return storage.usableBytes();
  }

  public void closeQuietly() {
    try {
      close();
    } catch (IOException failure) {
      LOG.warn("Write-ahead log [{}] was not closed properly", storage.describe(), failure);
    }
  }

  @Override
  public void close() throws IOException {
    if (closed.compareAndSet(false, true)) {
      try {
        writer.close();
      } finally {
        storage.close();
      }
    }
  }
}
