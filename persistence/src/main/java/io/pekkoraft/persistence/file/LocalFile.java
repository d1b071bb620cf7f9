package io.pekkoraft.persistence.file;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;

/**
 * A file of the local file system that no interrupt can close.
 *
 * <p>An interrupt closes a {@link FileChannel}, so reads and writes use a {@link RandomAccessFile}.
 * Only flushes use a separate channel, because {@code RandomAccessFile} cannot flush the data
 * without also flushing the metadata. If an interrupt closes that channel, the flush is repeated on
 * the {@code RandomAccessFile}. Its descriptor was open all along, so it still reports any write
 * error that the interrupt has hidden.
 */
final class LocalFile implements StorageFile {
  private final Path path;
  private final RandomAccessFile data;
  private @Nullable FileChannel flushing;

  /** The close callback; null after it has run. */
  private @Nullable Runnable closed;

  LocalFile(Path path, boolean writable, Runnable closed) throws IOException {
    this.path = path;
    this.closed = closed;
    this.data = open(path, writable);
    try {
      this.flushing = writable ? openForFlush(path) : null;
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

  private static FileChannel openForFlush(Path path) throws IOException {
    return FileChannel.open(path, StandardOpenOption.WRITE);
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
    FileChannel channel = flushing;
    if (channel == null) {
      throw new IOException("[" + path + "] is open for reading only");
    }
    boolean interrupted = Thread.interrupted();
    try {
      channel.force(false);
    } catch (ClosedByInterruptException closed) {
      interrupted = true;
      Thread.interrupted();
      data.getFD().sync();
      flushing = openForFlush(path);
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  @Override
  public void close() throws IOException {
    FileChannel channel = flushing;
    if (closed != null) {
      closed.run();
      closed = null;
    }
    try {
      data.close();
    } finally {
      if (channel != null) {
        channel.close();
      }
    }
  }
}
