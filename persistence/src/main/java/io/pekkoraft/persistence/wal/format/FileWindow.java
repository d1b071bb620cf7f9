package io.pekkoraft.persistence.wal.format;

import io.pekkoraft.persistence.file.StorageFile;
import java.io.IOException;

/** Reads a file through a read-ahead buffer. */
public final class FileWindow {
  private final StorageFile file;
  private final int step;
  private final ReadBuffer buffer;
  private byte[] bytes = RecordFormat.NO_BYTES;
  private long start;
  private int filled;

  public FileWindow(StorageFile file, int step) {
    this(file, step, new ReadBuffer());
  }

  /**
   * @param buffer the buffer to read into. This window owns it until the caller passes it to
   *     another window
   */
  public FileWindow(StorageFile file, int step, ReadBuffer buffer) {
    this.file = file;
    this.step = step;
    this.buffer = buffer;
  }

  /**
   * Makes {@code length} bytes from {@code position} available.
   *
   * @return their index in {@link #bytes}, or -1 if the file is too short
   */
  public int load(long position, int length) throws IOException {
    if (position < start || position + length > start + filled) {
      int wanted = Math.max(length, step);
      bytes = buffer.ofLength(wanted);
      start = position;
      filled = file.read(position, bytes, 0, wanted);
    }
    return position + length <= start + filled ? (int) (position - start) : -1;
  }

  /** Discards the buffered bytes. */
  public void clear() {
    filled = 0;
  }

  public byte[] bytes() {
    return bytes;
  }
}
