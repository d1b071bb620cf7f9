package io.pekkoraft.persistence.snapshot;

import io.pekkoraft.persistence.file.Storage;
import io.pekkoraft.persistence.file.StorageFile;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.util.Map;
import java.util.Objects;

/**
 * Reads a {@link FileList} and its files as one stream. Each chunk is verified before any of its
 * bytes is returned. Skipped bytes are not read from the disk. No file stays open between two
 * calls.
 *
 * <p>Because the files form one byte range, they can be transferred with the same messages as a
 * single-file snapshot. A receiver skips a file that it already has by asking for a later offset,
 * just as it does to resume an interrupted transfer.
 */
final class FileListInput extends InputStream {

  /** Notified of a damaged or missing file before the read fails. */
  interface DamageListener {
    void damaged(ListedFile file) throws IOException;
  }

  private final FileList list;
  private final Storage storage;
  private final DamageListener listener;
  private final Closeable onClose;
  private byte[] chunk = {};
  private long chunkStart;
  private long position;

  FileListInput(FileList list, Storage storage, DamageListener listener, Closeable onClose) {
    this.list = list;
    this.storage = storage;
    this.listener = listener;
    this.onClose = onClose;
  }

  FileList list() {
    return list;
  }

  byte[] readPart(long offset, int maxBytes) throws IOException {
    position = Math.max(0, offset);
    byte[] part = new byte[(int) Math.max(0, Math.min(maxBytes, list.length() - position))];
    readNBytes(part, 0, part.length);
    return part;
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
  }

  @Override
  public int read(byte[] target, int offset, int length) throws IOException {
    Objects.checkFromIndexSize(offset, length, target.length);
    if (length == 0) {
      return 0;
    }
    if (position >= list.length()) {
      return -1;
    }
    if (position < chunkStart || position >= chunkStart + chunk.length) {
      load();
    }
    int at = (int) (position - chunkStart);
    int count = Math.min(length, chunk.length - at);
    System.arraycopy(chunk, at, target, offset, count);
    position += count;
    return count;
  }

  private void load() throws IOException {
    Map.Entry<Long, ListedFile> found = list.fileAt(position);
    if (found == null) {
      chunk = list.bytes();
      chunkStart = 0;
      return;
    }
    ListedFile file = found.getValue();
    int number = (int) ((position - found.getKey()) / SnapshotTrailer.CHUNK);
    try (StorageFile data = file.openRaw(storage, file.storedName())) {
      chunk =
          file.chunks()
              .readChunk(data, number, storage.describe() + "/" + file.storedName(), new byte[0]);
      chunkStart = found.getKey() + (long) number * SnapshotTrailer.CHUNK;
    } catch (SnapshotDamagedException damage) {
      listener.damaged(file);
      throw damage;
    }
  }

  @Override
  public long skip(long count) {
    long skipped = Math.max(0, Math.min(count, list.length() - position));
    position += skipped;
    return skipped;
  }

  @Override
  public void close() throws IOException {
    onClose.close();
  }
}
