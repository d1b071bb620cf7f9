package io.pekkoraft.persistence.wal.store;

import io.pekkoraft.persistence.file.Storage;
import io.pekkoraft.persistence.file.StorageFile;
import io.pekkoraft.persistence.wal.format.SegmentFormat;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates segments: from the file of a dropped segment if there is a spare one, and otherwise
 * filled with zeros. Used by background tasks, one at a time.
 */
final class SegmentSupply {
  private static final Logger LOG = LoggerFactory.getLogger(SegmentSupply.class);

  /** Ids that delete at the same time empty two segments at once. */
  private static final int MOST_SPARES = 2;

  private final WalSettings settings;
  private final Storage storage;

  /** Of so many segments the stamps are kept, half a MiB each: few are used again soon. */
  private static final int MOST_STAMPS = 4;

  /** The files that are spared. */
  private final Deque<Spare> spares = new ArrayDeque<>();

  /** What sealed segments hold: otherwise they would have to be read before they are used again. */
  private final Map<Long, byte[]> stamps = new ConcurrentHashMap<>();

  /** So many bytes of the next segment are there, if it is not whole yet. */
  private int begunBytes;

  /** The files of the segments up to this one hold bytes that have to leave the disk. */
  private volatile long unusableThrough;

  /**
   * @param file under a name that a start deletes
   * @param stamps of what it holds, if they are known
   */
  @SuppressWarnings("ArrayRecordComponent") // carried, never compared
  private record Spare(long segment, String file, byte @Nullable [] stamps) {}

  SegmentSupply(WalSettings settings, Storage storage) {
    this.settings = settings;
    this.storage = storage;
  }

  /** Remembers the stamps of a sealed segment, if they are known. On any thread. */
  void remember(long segment, byte @Nullable [] known) {
    if (known != null && stamps.size() < MOST_STAMPS) {
      stamps.put(segment, known);
    }
  }

  /**
   * Takes the file of a segment that the log has dropped and nobody reads any more: keeps it if it
   * can be used and few are kept, or deletes it.
   */
  void takeBack(long segment) throws IOException {
    byte[] known = stamps.remove(segment);
    String name = SegmentFormat.fileName(segment);
    if (spares.size() == MOST_SPARES || sizeOf(name) != settings.segmentSize()) {
      storage.deleteGradually(name);
      storage.syncDirectory();
      return;
    }
    String kept = name + SegmentFormat.TEMPORARY_SUFFIX;
    storage.rename(name, kept);
    // Durable before it can be written to: under its old name it is read as what it was.
    storage.syncDirectory();
    spares.add(new Spare(segment, kept, known));
  }

  /** Called under the writer's lock. */
  void neverReuseThrough(long segment) {
    unusableThrough = segment;
  }

  /** Returns the names of the files that are left. */
  List<String> deleteUnusableSpares() throws IOException {
    for (Spare spare : List.copyOf(spares)) {
      if (spare.segment() <= unusableThrough) {
        storage.deleteGradually(spare.file());
        storage.syncDirectory();
        spares.remove(spare);
      }
    }
    return storage.list();
  }

  private long sizeOf(String name) throws IOException {
    try (StorageFile file = storage.openForReading(name)) {
      return file.size();
    }
  }

  /**
   * Makes a segment, or goes on with it.
   *
   * @param dueBytes a new file of the usual size is filled only so far
   * @return whether it is whole, and durable
   * @throws SegmentFiles.FlushFailedException if the storage can be trusted no more
   * @throws IOException if there is no room for it
   */
  boolean make(UUID store, long segment, int size, int dueBytes) throws IOException {
    boolean isUsual = size == settings.segmentSize();
    int from = begunBytes;
    begunBytes = 0;
    if (from > 0 && !isUsual) {
      SegmentFiles.abandon(storage, segment);
      from = 0;
    }
    if (from == 0 && recycleAny(store, segment, size)) {
      return true;
    }
    requireSpace(segment, size, from);
    int to = isUsual ? Math.min(dueBytes, size) : size;
    SegmentFiles.create(storage, store, segment, size, from, to);
    begunBytes = to < size ? to : 0;
    return to == size;
  }

  /** Deletes the spares that it cannot use. */
  private boolean recycleAny(UUID store, long segment, int size) throws IOException {
    for (Spare spare = spares.poll(); spare != null; spare = spares.poll()) {
      if (size == settings.segmentSize()
          && spare.segment() > unusableThrough
          && recycle(spare, store, segment, size)) {
        return true;
      }
      storage.deleteGradually(spare.file());
    }
    return false;
  }

  private boolean recycle(Spare spare, UUID store, long segment, int size)
      throws SegmentFiles.FlushFailedException {
    try {
      SegmentFiles.recycle(storage, spare.file(), spare.stamps(), store, segment, size);
      return true;
    } catch (SegmentFiles.FlushFailedException failed) {
      throw failed;
    } catch (IOException | RuntimeException failed) {
      LOG.warn(
          "Write-ahead log [{}]: [{}] cannot be used again; a new file takes its place",
          storage.describe(),
          spare.file(),
          failed);
      return false;
    }
  }

  /** A begun file that cannot be finished gives its bytes back. */
  private void requireSpace(long segment, int size, int begun) throws IOException {
    long usable = storage.usableBytes();
    if (usable - settings.freeSpaceReserve() < size - begun) {
      if (begun > 0) {
        SegmentFiles.abandon(storage, segment);
      }
      throw new IOException(
          "the disk has "
              + (usable + begun)
              + " bytes left; the next file takes "
              + size
              + ", and "
              + settings.freeSpaceReserve()
              + " are to remain free");
    }
  }
}
