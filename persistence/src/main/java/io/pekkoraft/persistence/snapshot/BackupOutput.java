package io.pekkoraft.persistence.snapshot;

import io.pekkoraft.persistence.file.PosixSupport;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.EnumSet;

/**
 * Writes a file of a backup, which is durable once it is closed. The file is opened once and only
 * appended to, because a cloud storage bucket that is mounted as a file system allows nothing else.
 */
public final class BackupOutput extends OutputStream {
  private final FileChannel channel;
  private long unflushed;

  private BackupOutput(Path file, StandardOpenOption mode) throws IOException {
    channel =
        FileChannel.open(
            file,
            EnumSet.of(StandardOpenOption.WRITE, mode),
            PosixSupport.attributes(file, "rw-------"));
  }

  /** Creates a file that only its owner may read. */
  public static BackupOutput create(Path file) throws IOException {
    return new BackupOutput(file, StandardOpenOption.CREATE_NEW);
  }

  static BackupOutput overwrite(Path file) throws IOException {
    return new BackupOutput(file, StandardOpenOption.TRUNCATE_EXISTING);
  }

  @Override
  public void write(int b) throws IOException {
    write(new byte[] {(byte) b});
  }

  @Override
  public void write(byte[] bytes, int offset, int count) throws IOException {
    ByteBuffer rest = ByteBuffer.wrap(bytes, offset, count);
    while (rest.hasRemaining()) {
      unflushed += channel.write(rest);
    }
    // Flush in small steps, because one large flush would delay the writes of a Raft log on the
    // same disk.
    if (unflushed >= SnapshotWriter.MAX_UNFLUSHED_BYTES) {
      channel.force(false);
      unflushed = 0;
    }
  }

  @Override
  public void close() throws IOException {
    if (channel.isOpen()) {
      try (channel) {
        channel.force(true);
      }
    }
  }
}
