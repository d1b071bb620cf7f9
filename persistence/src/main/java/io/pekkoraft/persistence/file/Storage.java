package io.pekkoraft.persistence.file;

import java.io.IOException;
import java.util.List;
import org.apache.pekko.annotation.InternalApi;

/**
 * One directory of files, which has one owner at a time. Names are plain file names without a
 * separator.
 *
 * <p>Several threads may call the methods. The effect of {@link #create}, {@link #rename} and
 * {@link #delete} on the directory is durable only after {@link #syncDirectory} has returned.
 */
@InternalApi
public interface Storage extends AutoCloseable {

  /** Returns the names of all regular files, sorted. */
  List<String> list() throws IOException;

  /** Creates an empty file for reading and writing. Fails if the name is taken. */
  StorageFile create(String name) throws IOException;

  /** Opens an existing file for reading and writing. */
  StorageFile open(String name) throws IOException;

  /** Opens an existing file for reading. */
  StorageFile openForReading(String name) throws IOException;

  /** Renames a file atomically, and replaces any file that has the new name. */
  void rename(String from, String to) throws IOException;

  /** Deletes a file. Does nothing if the file does not exist. */
  void delete(String name) throws IOException;

  /**
   * Deletes a file that may be large. The space may be freed in steps, so that flushes of other
   * files do not have to wait for the whole deletion. This can take longer than {@link #delete}.
   */
  default void deleteGradually(String name) throws IOException {
    delete(name);
  }

  /** Makes all earlier creations, renames and deletions durable. */
  void syncDirectory() throws IOException;

  /** Returns how many bytes can still be added to the directory, as far as that is known. */
  default long usableBytes() throws IOException {
    return Long.MAX_VALUE;
  }

  /** Returns the size of the volume that holds the directory, as far as that is known. */
  default long totalBytes() throws IOException {
    return Long.MAX_VALUE;
  }

  /** Returns a name for this directory to use in messages, usually its path. */
  String describe();

  /** Releases the directory, so that another owner may open it. */
  @Override
  void close() throws IOException;
}
