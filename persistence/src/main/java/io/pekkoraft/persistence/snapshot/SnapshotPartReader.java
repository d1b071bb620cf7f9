package io.pekkoraft.persistence.snapshot;

import io.pekkoraft.persistence.file.StorageFile;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import org.jspecify.annotations.Nullable;

/**
 * Reads snapshot files part by part, so that they can be sent to another member. The last verified
 * chunk is cached, so a sequential transfer reads each byte only once. Not thread-safe.
 */
public final class SnapshotPartReader {
  private final SnapshotFiles files;
  private String name = "";
  private @Nullable SnapshotTrailer trailer;
  private @Nullable FileListInput listed;
  private int chunkNumber = -1;
  private byte[] chunk = {};

  SnapshotPartReader(SnapshotFiles files) {
    this.files = files;
  }

  /**
   * Reads a part.
   *
   * @return the bytes from {@code offset} on, at most {@code maxBytes}; none at or beyond the end,
   *     or if the file is gone
   * @throws IOException if it cannot be read
   */
  public byte[] read(String file, long offset, int maxBytes) throws IOException {
    SnapshotFiles.check(file);
    if (!file.equals(name)) {
      forget();
    }
    if (FileList.isList(file)) {
      return readListed(file, offset, maxBytes);
    }
    try {
      SnapshotTrailer known = trailer;
      if (known != null && holds(known, offset, maxBytes)) {
        return copy(null, known, offset, maxBytes);
      }
      try (StorageFile data = files.storage().openForReading(file)) {
        if (known == null) {
          known = SnapshotTrailer.read(data, file);
          trailer = known;
          name = file;
        }
        return known == null
            ? unverified(data, file, offset, maxBytes)
            : copy(data, known, offset, maxBytes);
      }
    } catch (NoSuchFileException e) {
      forget();
      return new byte[0];
    }
  }

  private byte[] readListed(String file, long offset, int maxBytes) throws IOException {
    if (listed == null) {
      listed =
          new FileListInput(
              FileList.read(files.storage(), file),
              files.storage(),
              files.pool()::putAside,
              () -> {});
      name = file;
    }
    return listed.readPart(offset, maxBytes);
  }

  private void forget() {
    listed = null;
    name = "";
    trailer = null;
    chunkNumber = -1;
    chunk = new byte[0];
  }

  /** Returns whether the cached chunk contains the whole part. */
  private boolean holds(SnapshotTrailer known, long offset, int maxBytes) {
    long first = (long) chunkNumber * known.chunkSize();
    return chunkNumber >= 0
        && offset >= first
        && Math.min(offset + maxBytes, known.contentLength()) <= first + chunk.length;
  }

  /** Reads a part without verifying it, because files in the oldest format have no checksums. */
  private static byte[] unverified(StorageFile data, String file, long offset, int maxBytes)
      throws IOException {
    byte[] bytes = new byte[(int) Math.max(0, Math.min(maxBytes, data.size() - offset))];
    SnapshotTrailer.readFully(data, offset, bytes, bytes.length, file);
    return bytes;
  }

  /**
   * @param data the open snapshot file, or null if the cached chunk contains the whole part
   */
  private byte[] copy(@Nullable StorageFile data, SnapshotTrailer known, long offset, int maxBytes)
      throws IOException {
    byte[] bytes = new byte[(int) Math.max(0, Math.min(maxBytes, known.contentLength() - offset))];
    int copied = 0;
    while (copied < bytes.length) {
      long position = offset + copied;
      int number = (int) (position / known.chunkSize());
      if (number != chunkNumber && data != null) {
        chunkNumber = -1; // the buffer is overwritten even if verification fails
        chunk = known.readChunk(data, number, name, chunk);
        chunkNumber = number;
      }
      int at = (int) (position % known.chunkSize());
      int count = Math.min(chunk.length - at, bytes.length - copied);
      System.arraycopy(chunk, at, bytes, copied, count);
      copied += count;
    }
    return bytes;
  }
}
