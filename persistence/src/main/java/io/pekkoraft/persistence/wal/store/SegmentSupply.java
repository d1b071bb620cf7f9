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
 * Creates segments. It recycles the file of a dropped segment if possible, because every byte of a
 * new file is written twice: first as zero, and later with data. Used by one background task at a
 * time.
 */
final class SegmentSupply {
  private static final Logger LOG = LoggerFactory.getLogger(SegmentSupply.class);

  /**
   * The maximum number of spare files that are kept for recycling. One spare is not enough, because
   * simultaneous deletions can free two segments at once.
   */
  private static final int MAX_SPARES = 2;

  private final WalSettings settings;
  private final Storage storage;

  /**
   * The maximum number of segments whose stamps are cached. A stamp is the checksum of one sector
   * (see {@code SectorStamps}). The stamps of one segment take half a MiB, and only a few segments
   * will be recycled soon.
   */
  private static final int MAX_CACHED_STAMPS = 4;

  /** The files that are waiting to be recycled. */
  private final Deque<Spare> spares = new ArrayDeque<>();

  /**
   * The stamps of sealed (finished) segments, cached so that recycling does not have to read the
   * files.
   */
  private final Map<Long, byte[]> stamps = new ConcurrentHashMap<>();

  /** The bytes preallocated so far for an incomplete next segment. */
  private int begunBytes;

  /**
   * Segments up to this number must not be recycled, because a {@link Scrub} has to erase their
   * content.
   */
  private volatile long unusableThrough;

  /**
   * @param file the file's name. It has the temporary suffix, so that a restart deletes the file
   * @param stamps the stamps of the file's content, or null if unknown
   */
  @SuppressWarnings("ArrayRecordComponent") // equals and hashCode are never used
  private record Spare(long segment, String file, byte @Nullable [] stamps) {
    /**
     * Returns a spare that must not be recycled, and is kept only until its file can be deleted.
     */
    static Spare unusable(String file) {
      return new Spare(0, file, null);
    }
  }

  SegmentSupply(WalSettings settings, Storage storage) {
    this.settings = settings;
    this.storage = storage;
  }

  /** Caches the stamps of a sealed segment, if they are known. Thread-safe. */
  void remember(long segment, byte @Nullable [] known) {
    if (known != null && stamps.size() < MAX_CACHED_STAMPS) {
      stamps.put(segment, known);
    }
  }

  /**
   * Keeps the file of a dropped segment as a spare, unless the file has the wrong size or there are
   * enough spares. In those cases the file is deleted. The segment must have no readers.
   */
  void reclaim(long segment) throws IOException {
    byte[] known = stamps.remove(segment);
    String name = SegmentFormat.fileName(segment);
    if (spares.size() == MAX_SPARES || sizeOf(name) != settings.segmentSize()) {
      storage.deleteGradually(name);
      storage.syncDirectory();
      return;
    }
    String kept = name + SegmentFormat.TEMPORARY_SUFFIX;
    storage.rename(name, kept);
    // The rename must be durable before the file is reused. Otherwise, recovery after a crash could
    // mistake the file for the old segment.
    try {
      storage.syncDirectory();
    } catch (IOException failed) {
      spares.add(Spare.unusable(kept));
      throw failed;
    }
    spares.add(new Spare(segment, kept, known));
  }

  /** Excludes the segments up to this number from recycling. Called under the writer's lock. */
  void neverReuseThrough(long segment) {
    unusableThrough = segment;
  }

  /**
   * Deletes the spares that must not be recycled, and returns the names of all files that remain in
   * the directory.
   */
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
   * Creates a segment, or continues to preallocate it.
   *
   * @param dueBytes the offset up to which this call fills a new file with zeros. This limit
   *     applies only to a file of the configured segment size; any other file is filled completely
   * @return whether the segment is complete and durable
   * @throws SegmentFiles.FlushFailedException if a flush failed, which is fatal for the store
   * @throws IOException if there is not enough space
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

  /** Recycles the first usable spare, and deletes the unusable spares before it. */
  private boolean recycleAny(UUID store, long segment, int size) throws IOException {
    for (Spare spare = spares.poll(); spare != null; spare = spares.poll()) {
      if (size == settings.segmentSize()
          && spare.segment() > unusableThrough
          && recycle(spare, store, segment, size)) {
        return true;
      }
      try {
        storage.deleteGradually(spare.file());
      } catch (IOException failed) {
        spares.addFirst(Spare.unusable(spare.file()));
        throw failed;
      }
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

  /** If the segment does not fit on the disk, deletes its partial file and throws. */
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
              + " must remain free");
    }
  }
}
