package io.pekkoraft.persistence.file;

import java.io.IOException;
import org.apache.pekko.annotation.InternalApi;

/**
 * An open file, to be used by one thread at a time. Interrupting that thread neither fails a call
 * nor closes the file.
 */
@InternalApi
public interface StorageFile extends AutoCloseable {

  /** Returns the length of the file in bytes. */
  long size() throws IOException;

  /**
   * Reads up to {@code length} bytes from {@code position}.
   *
   * @return the number of bytes read; less than {@code length} only at the end of the file
   */
  int read(long position, byte[] target, int offset, int length) throws IOException;

  /** Writes all the bytes at {@code position}. They are durable only after {@link #flush}. */
  void write(long position, byte[] source, int offset, int length) throws IOException;

  /**
   * Makes everything that was written to the file durable. After an exception it is unknown what is
   * durable, and a successful retry proves nothing, because the operating system may report a lost
   * write only once.
   */
  void flush() throws IOException;

  @Override
  void close() throws IOException;
}
