package io.pekkoraft.persistence.wal.format;

/**
 * The buffer through which all files of a log are read when it is opened. So the memory for reading
 * depends on the largest batch, and not on the number of files. Not thread-safe.
 */
public final class ReadBuffer {
  private byte[] bytes = RecordFormat.NO_BYTES;

  /** The buffer, of at least {@code length} bytes; what was in it is lost if it has to grow. */
  byte[] ofLength(int length) {
    if (bytes.length < length) {
      bytes = new byte[length];
    }
    return bytes;
  }
}
