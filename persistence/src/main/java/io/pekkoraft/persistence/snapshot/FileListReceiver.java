package io.pekkoraft.persistence.snapshot;

import io.pekkoraft.persistence.file.StateFile;
import io.pekkoraft.persistence.file.Storage;
import io.pekkoraft.persistence.file.StorageFile;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores an incoming {@link FileList} and its files, and skips the files that this member already
 * has. Complete files are kept when the receiver is closed, so the next transfer can reuse them.
 */
public final class FileListReceiver implements Closeable {

  private static final Logger LOG = LoggerFactory.getLogger(FileListReceiver.class);
  private static final String ARRIVING = SnapshotFiles.TEMPORARY + "file";
  private static final String SOURCE = "a received snapshot";

  /**
   * After skipping this many bytes, the receiver requests the next part before it skips more.
   * Skipping takes time, because each skipped file is hashed. Without this limit, the sender might
   * wait too long for a request and release its snapshot.
   */
  private static final long MAX_SKIPPED_BYTES_PER_PART = 256 << 20;

  private final FilePool pool;
  private final Storage storage;
  private final long index;
  private final long length;
  private final String contentHash;
  private final Map<Long, List<Path>> reusableBySize = new HashMap<>();
  private final ByteArrayOutputStream listBytes = new ByteArrayOutputStream();
  private @Nullable FileList list;
  private @Nullable StorageFile arriving;
  private OutputStream target = listBytes;

  /**
   * The end offset of the piece that is arriving. A piece is the list's size field, the rest of the
   * list, or one file.
   */
  private long end = Integer.BYTES;

  private long position;
  private long skippedBytes;
  private int completeFiles;

  FileListReceiver(
      FilePool pool, long index, long length, String contentHash, List<Path> reusable) {
    this.pool = pool;
    this.storage = pool.storage();
    this.index = index;
    this.length = length;
    this.contentHash = contentHash;
    for (Path file : reusable) {
      reusableBySize.computeIfAbsent(file.toFile().length(), size -> new ArrayList<>()).add(file);
    }
  }

  /** Returns the offset of the next byte that is needed. */
  public long position() {
    return position;
  }

  /**
   * Stores the needed bytes of a part, and ignores the others.
   *
   * @return the snapshot if it is now complete and durable, otherwise null
   * @throws SnapshotDamagedException if the list or a file does not have its announced hash
   */
  public @Nullable SnapshotFile accept(long offset, byte[] part) throws IOException {
    long skipLimit = Math.max(position, offset + part.length) + MAX_SKIPPED_BYTES_PER_PART;
    while (list == null || completeFiles < list.files().size()) {
      if (list != null && arriving == null) {
        if (position > skipLimit && position < length) {
          return null;
        }
        beginFile(list.files().get(completeFiles));
      } else if (position == end) {
        endPiece();
      } else if (offset <= position && position < offset + part.length) {
        int count = (int) (Math.min(end, offset + part.length) - position);
        target.write(part, (int) (position - offset), count);
        position += count;
      } else {
        return null;
      }
    }
    LOG.info(
        "[{}] has the {} files of the snapshot of entry {}: {} bytes were received, and {} were"
            + " already here",
        storage.describe(),
        completeFiles,
        index,
        length - skippedBytes,
        skippedBytes);
    return pool.publish(nameWhileArriving(list), index, list);
  }

  private void endPiece() throws IOException {
    if (list != null) {
      endFile(list.files().get(completeFiles));
    } else if (position == Integer.BYTES) {
      end = FileList.sizeOf(listBytes.toByteArray(), SOURCE);
    } else {
      list =
          FileList.read(
              new ByteArrayInputStream(listBytes.toByteArray()), length, contentHash, SOURCE);
      replaceEarlierTransfer(list);
      requireRoom(list);
    }
  }

  private String nameWhileArriving(FileList of) {
    return SnapshotFiles.received(index) + of.nameEnding();
  }

  /**
   * Stores the list, and deletes the list of any earlier transfer. The {@link FilePool} keeps all
   * files that a stored list names, even across restarts.
   */
  private void replaceEarlierTransfer(FileList wanted) throws IOException {
    String name = nameWhileArriving(wanted);
    pool.linkOrCopy(StateFile.of(name, wanted.bytes()), ARRIVING);
    storage.rename(ARRIVING, name);
    for (String other : storage.list()) {
      if (other.startsWith(SnapshotFiles.RECEIVED) && !other.equals(name)) {
        storage.delete(other);
      }
    }
    pool.deleteUnused();
  }

  private void requireRoom(FileList wanted) throws IOException {
    long toCome = 0;
    for (ListedFile file : wanted.files()) {
      if (!pool.has(file) && !reusableBySize.containsKey(file.length())) {
        toCome += file.length();
      }
    }
    long usable = storage.usableBytes();
    if (usable < toCome) {
      throw new IOException(
          "the disk has " + usable + " bytes left, and " + toCome + " more are needed");
    }
  }

  private void beginFile(ListedFile file) throws IOException {
    if (file.isReusableIn(storage) || takeFromStore(file)) {
      position += file.length();
      skippedBytes += file.length();
      completeFiles++;
    } else {
      storage.delete(ARRIVING);
      arriving = storage.create(ARRIVING);
      target = new SnapshotWriter.AppendingStream(arriving);
      end = position + file.length();
    }
  }

  private boolean takeFromStore(ListedFile file) {
    for (Path candidate : reusableBySize.getOrDefault(file.length(), List.of())) {
      try {
        pool.linkOrCopy(StateFile.of(candidate), ARRIVING);
        if (keepIfIntact(file)) {
          return true;
        }
      } catch (IOException e) {
        LOG.debug("{} cannot be reused; the state machine may have deleted it", candidate, e);
      }
    }
    return false;
  }

  private void endFile(ListedFile file) throws IOException {
    try (StorageFile complete = Objects.requireNonNull(arriving)) {
      arriving = null;
      complete.flush();
    }
    if (!keepIfIntact(file)) {
      throw new SnapshotDamagedException(
          "the received file " + file.name() + " does not have the hash " + file.hash());
    }
    completeFiles++;
  }

  private boolean keepIfIntact(ListedFile file) throws IOException {
    boolean isIntact = file.isIn(storage, ARRIVING);
    if (isIntact) {
      storage.rename(ARRIVING, file.storedName());
    }
    return isIntact;
  }

  @Override
  public void close() throws IOException {
    if (arriving != null) {
      arriving.close();
      arriving = null;
    }
    storage.delete(ARRIVING);
  }
}
