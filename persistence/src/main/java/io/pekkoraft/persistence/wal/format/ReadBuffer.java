package io.pekkoraft.persistence.wal.format;

/**
 * The one buffer through which all segments are read while a log is being opened. It is shared so
 * that memory use depends on the largest batch and not on the number of files. Not thread-safe.
 */
public final class ReadBuffer {
  private byte[] bytes = RecordFormat.NO_BYTES;

  /** Returns a buffer of at least {@code length} bytes. Growing it discards its content. */
  byte[] ofLength(int length) {
    if (bytes.length < length) {
      bytes = new byte[length];
    }
    return bytes;
  }
}
