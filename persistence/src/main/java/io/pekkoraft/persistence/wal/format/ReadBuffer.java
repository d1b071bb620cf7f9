package io.pekkoraft.persistence.wal.format;

/**
 * A buffer that is shared by all segments while a log is opened, so that memory use depends on the
 * largest batch and not on the number of files. Not thread-safe.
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
