package io.pekkoraft.persistence.file;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.channels.AsynchronousFileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;

/**
 * A file of the local file system that no interrupt can close.
 *
 * <p>An interrupt closes a {@link java.nio.channels.FileChannel}, so reads and writes use a {@link
 * RandomAccessFile}. Flushes use an {@link AsynchronousFileChannel}, whose {@code force} blocks the
 * caller and ignores interrupts. The {@code sync} of a {@code RandomAccessFile} would also flush
 * the metadata, and on macOS it would leave the data in the drive's cache.
 */
final class LocalFile implements StorageFile {
  private final Path path;
  private final RandomAccessFile data;
  private final @Nullable AsynchronousFileChannel flushing;

  /** The close callback; null after it has run. */
  private @Nullable Runnable closed;

  LocalFile(Path path, boolean writable, Runnable closed) throws IOException {
    this.path = path;
    this.closed = closed;
    this.data = open(path, writable);
    try {
      this.flushing =
          writable ? AsynchronousFileChannel.open(path, StandardOpenOption.WRITE) : null;
    } catch (IOException failed) {
      data.close();
      throw failed;
    }
  }

  static RandomAccessFile open(Path path, boolean writable) throws IOException {
    try {
      return new RandomAccessFile(path.toFile(), writable ? "rw" : "r");
    } catch (FileNotFoundException anyError) {
      boolean isPermitted = Files.isReadable(path) && (!writable || Files.isWritable(path));
      throw isPermitted
          ? new TransientIoException(String.valueOf(anyError.getMessage()), anyError)
          : anyError;
    }
  }

  @Override
  public long size() throws IOException {
    return data.length();
  }

  @Override
  public int read(long position, byte[] target, int offset, int length) throws IOException {
    try {
      return readOnce(position, target, offset, length);
    } catch (IOException failed) {
      if (position < 0 || !data.getFD().valid()) {
        throw failed; // the disk is not at fault
      }
      FailedReads.Read again = () -> readOnce(position, target, offset, length);
      return FailedReads.repeat(again, path, position, TransientIoException.PAUSE);
    }
  }

  private int readOnce(long position, byte[] target, int offset, int length) throws IOException {
    data.seek(position);
    int read = 0;
    while (read < length) {
      int count = data.read(target, offset + read, length - read);
      if (count < 0) {
        break;
      }
      read += count;
    }
    return read;
  }

  @Override
  public void write(long position, byte[] source, int offset, int length) throws IOException {
    data.seek(position);
    data.write(source, offset, length);
  }

  @Override
  public void flush() throws IOException {
    if (flushing == null) {
      throw new IOException("[" + path + "] is open for reading only");
    }
    flushing.force(false);
  }

  @Override
  public void close() throws IOException {
    if (closed != null) {
      closed.run();
      closed = null;
    }
    try {
      data.close();
    } finally {
      if (flushing != null) {
        flushing.close();
      }
    }
  }
}
