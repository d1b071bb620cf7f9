package io.pekkoraft.persistence.snapshot;

import io.pekkoraft.persistence.file.StorageFile;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * Writes a snapshot file, which becomes valid with {@link #commit}. Closing the writer before the
 * commit deletes the file; use {@link #leave} to keep it.
 */
public final class SnapshotWriter implements Closeable {
  private static final int BUFFER = 256 * 1024;

  /**
   * The file is flushed each time it has grown by this many bytes. A single large flush would stall
   * the flushes of the write-ahead log for seconds.
   */
  static final int MAX_UNFLUSHED_BYTES = 1 << 20;

  private final SnapshotFiles files;
  private final long index;
  private final String temporary;
  private final StorageFile file;
  private final AppendingStream end;
  private final OutputStream buffered;
  private final MessageDigest digest = SnapshotFiles.sha256();
  private final OutputStream stream = new HashingStream();
  private final List<Integer> checksums = new ArrayList<>();
  private CRC32C chunk = new CRC32C();
  private int chunkLength;
  private long length;

  /** The first eight bytes of the content, big-endian. */
  private long first;

  private boolean committed;

  /**
   * @param resumeLimit the maximum number of bytes to keep from an existing file, or 0 to create a
   *     new file
   */
  SnapshotWriter(SnapshotFiles files, long index, String temporary, long resumeLimit)
      throws IOException {
    this.files = files;
    this.index = index;
    this.temporary = temporary;
    this.file =
        resumeLimit > 0 ? files.storage().open(temporary) : files.storage().create(temporary);
    this.end = new AppendingStream(file);
    this.buffered = new BufferedOutputStream(end, BUFFER);
    try {
      hashExisting(Math.min(resumeLimit, file.size()));
    } catch (IOException unreadable) {
      close(); // deletes the file, so that the next attempt begins anew
      throw unreadable;
    }
  }

  private void hashExisting(long size) throws IOException {
    byte[] bytes = new byte[BUFFER];
    while (length < size) {
      int count = (int) Math.min(size - length, bytes.length);
      SnapshotTrailer.readFully(file, length, bytes, count, temporary);
      take(bytes, 0, count);
    }
    end.position = size;
  }

  /** Returns the stream for the content. It does not need to be closed. */
  public OutputStream stream() {
    return stream;
  }

  /** Returns the number of content bytes so far. */
  public long length() {
    return length;
  }

  /**
   * Makes the file durable under its final name.
   *
   * @throws IOException if the snapshot could not be stored
   */
  public SnapshotFile commit() throws IOException {
    endChunk();
    int[] all = checksums.stream().mapToInt(Integer::intValue).toArray();
    buffered.write(new SnapshotTrailer(length, SnapshotTrailer.CHUNK, all).encode(first));
    buffered.flush();
    file.flush();
    file.close();
    SnapshotFile published =
        files.publish(temporary, index, length, HexFormat.of().formatHex(digest.digest()));
    committed = true;
    return published;
  }

  /**
   * Like {@link #commit}, but first verifies the length and hash.
   *
   * @throws SnapshotDamagedException on a mismatch, in which case nothing is committed
   */
  public SnapshotFile commit(long expectedLength, String expectedHash) throws IOException {
    buffered.flush();
    MessageDigest soFar;
    try {
      soFar = (MessageDigest) digest.clone();
    } catch (CloneNotSupportedException e) {
      throw new IllegalStateException("SHA-256 of the Java platform can be cloned", e);
    }
    String hash = HexFormat.of().formatHex(soFar.digest());
    if (length != expectedLength || !hash.equals(expectedHash)) {
      throw new SnapshotDamagedException(
          "a received snapshot has "
              + length
              + " bytes and hash "
              + hash
              + ", but the sender announced "
              + expectedLength
              + " and "
              + expectedHash);
    }
    return commit();
  }

  /** Closes the unfinished file and keeps it, so that a later writer can resume. */
  public void leave() throws IOException {
    buffered.flush();
    file.close();
  }

  @Override
  public void close() throws IOException {
    file.close();
    if (!committed) {
      files.storage().delete(temporary);
    }
  }

  private void take(byte[] bytes, int offset, int count) {
    digest.update(bytes, offset, count);
    count(bytes, offset, count);
    for (int i = 0; i < count && length + i < Long.BYTES; i++) {
      first = first << Byte.SIZE | (bytes[offset + i] & 0xFF);
    }
    length += count;
  }

  private void count(byte[] bytes, int offset, int count) {
    int at = offset;
    int end = offset + count;
    while (at < end) {
      int taken = Math.min(end - at, SnapshotTrailer.CHUNK - chunkLength);
      chunk.update(bytes, at, taken);
      chunkLength += taken;
      at += taken;
      if (chunkLength == SnapshotTrailer.CHUNK) {
        endChunk();
      }
    }
  }

  private void endChunk() {
    if (chunkLength > 0) {
      checksums.add((int) chunk.getValue());
      chunk = new CRC32C();
      chunkLength = 0;
    }
  }

  /** Appends to a file as its only writer, and flushes periodically. */
  static final class AppendingStream extends OutputStream {
    private final StorageFile file;
    private long position;
    private int unflushed;

    AppendingStream(StorageFile file) {
      this.file = file;
    }

    @Override
    public void write(int b) throws IOException {
      write(new byte[] {(byte) b}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int count) throws IOException {
      for (int done = 0; done < count; ) {
        int piece = Math.min(count - done, MAX_UNFLUSHED_BYTES - unflushed);
        file.write(position, bytes, offset + done, piece);
        position += piece;
        done += piece;
        unflushed += piece;
        if (unflushed == MAX_UNFLUSHED_BYTES) {
          file.flush();
          unflushed = 0;
        }
      }
    }
  }

  private final class HashingStream extends OutputStream {
    @Override
    public void write(int b) throws IOException {
      write(new byte[] {(byte) b}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int count) throws IOException {
      buffered.write(bytes, offset, count);
      take(bytes, offset, count);
    }

    @Override
    public void flush() throws IOException {
      buffered.flush();
    }
  }
}
