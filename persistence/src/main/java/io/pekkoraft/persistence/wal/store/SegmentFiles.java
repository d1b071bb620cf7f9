package io.pekkoraft.persistence.wal.store;

import io.pekkoraft.persistence.file.Storage;
import io.pekkoraft.persistence.file.StorageFile;
import io.pekkoraft.persistence.file.TransientIoException;
import io.pekkoraft.persistence.wal.format.SectorStamps;
import io.pekkoraft.persistence.wal.format.SegmentFormat;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Creates the files of a store. Each file is complete and durable before it gets its final name.
 */
public final class SegmentFiles {
  /**
   * Segments are filled and flushed in slices, so that the flush of a batch never has to wait until
   * a whole new file is written.
   */
  static final int SLICE = 1 << 20;

  private static final byte[] ZEROS = new byte[SLICE / 4];

  private SegmentFiles() {}

  /**
   * Creates a zero-filled segment of {@code size} bytes. The file is not sparse, so later flushes
   * write no metadata, and a full disk is detected here. On failure, the partial file is deleted.
   */
  static void create(Storage storage, UUID store, long segment, int size) throws IOException {
    create(storage, store, segment, size, 0, size);
  }

  /**
   * Zero-fills one range of a new segment. After the last range, this method also writes the header
   * and gives the file its final name.
   */
  static void create(Storage storage, UUID store, long segment, int size, int from, int to)
      throws IOException {
    String temporary = temporary(segment);
    if (from == 0) {
      storage.delete(temporary);
    }
    try (StorageFile file = from == 0 ? storage.create(temporary) : storage.open(temporary)) {
      for (int at = from; at < to; at += SLICE) {
        writeZeros(file, at, Math.min(at + SLICE, to));
        flush(file);
      }
      if (to < size) {
        return;
      }
      byte[] header = SegmentFormat.encodeHeader(store, segment, size);
      file.write(0, header, 0, header.length);
      flush(file);
    } catch (IOException failed) {
      deleteUnfinished(storage, temporary, failed);
      throw failed;
    }
    giveName(storage, temporary, SegmentFormat.fileName(segment));
  }

  private static void writeZeros(StorageFile file, int from, int to) throws IOException {
    for (int at = from; at < to; at += ZEROS.length) {
      file.write(at, ZEROS, 0, Math.min(ZEROS.length, to - at));
    }
  }

  /** Deletes a partially created segment. */
  static void abandon(Storage storage, long segment) throws IOException {
    storage.deleteGradually(temporary(segment));
  }

  private static String temporary(long segment) {
    return SegmentFormat.fileName(segment) + SegmentFormat.TEMPORARY_SUFFIX;
  }

  /** Deletes the partial file, which would otherwise occupy the last free space. */
  private static void deleteUnfinished(Storage storage, String temporary, IOException failure) {
    try {
      storage.delete(temporary);
    } catch (IOException alsoFailed) {
      failure.addSuppressed(alsoFailed);
    }
  }

  /**
   * Turns the file of a dropped segment into a new segment. Only the header and the table of {@link
   * SectorStamps} are written. A stamp is the checksum of one sector's old content.
   *
   * @param stamps the stamps of the file's content, or null to compute them
   */
  public static void recycle(
      Storage storage,
      String temporary,
      byte @Nullable [] stamps,
      UUID store,
      long segment,
      int size)
      throws IOException {
    try (StorageFile file = storage.open(temporary)) {
      byte[] start = SectorStamps.stamp(file, segment, size, stamps);
      byte[] header = SegmentFormat.encodeRecycledHeader(store, segment, size);
      System.arraycopy(header, 0, start, 0, header.length);
      file.write(0, start, 0, start.length);
      flush(file);
    }
    giveName(storage, temporary, SegmentFormat.fileName(segment));
  }

  private static void giveName(Storage storage, String temporary, String name) throws IOException {
    storage.rename(temporary, name);
    try {
      storage.syncDirectory();
    } catch (FileSystemException | TransientIoException notOpened) {
      throw new NameNotFlushedException(notOpened);
    } catch (IOException failed) {
      throw new FlushFailedException(failed);
    }
  }

  private static void flush(StorageFile file) throws FlushFailedException {
    try {
      file.flush();
    } catch (IOException failed) {
      throw new FlushFailedException(failed);
    }
  }

  /**
   * Thrown if a segment's file has been renamed to its final name, but the directory could not be
   * opened to flush the rename.
   */
  static final class NameNotFlushedException extends IOException {
    private static final long serialVersionUID = 1L;

    NameNotFlushedException(IOException cause) {
      super(cause.getMessage(), cause);
    }
  }

  /** Thrown if a flush fails. Later successful flushes of the storage cannot be trusted. */
  static final class FlushFailedException extends IOException {
    private static final long serialVersionUID = 1L;

    FlushFailedException(IOException cause) {
      super("a flush has failed: " + cause.getMessage(), cause);
    }
  }

  /**
   * Creates the first segment and then the store file, which holds the log's id. Events are written
   * only after both exist, so a directory without a store file never contains events.
   */
  static UUID createStore(Storage storage, int segmentSize) throws IOException {
    UUID store = UUID.randomUUID();
    create(storage, store, 1, segmentSize);
    String temporary = SegmentFormat.STORE_FILE + SegmentFormat.TEMPORARY_SUFFIX;
    try (StorageFile file = storage.create(temporary)) {
      byte[] bytes = SegmentFormat.encodeStore(store);
      file.write(0, bytes, 0, bytes.length);
      file.flush();
    }
    storage.rename(temporary, SegmentFormat.STORE_FILE);
    storage.syncDirectory();
    return store;
  }
}
