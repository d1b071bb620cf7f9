package io.pekkoraft.largestate;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import io.pekkoraft.api.CapturedState;
import io.pekkoraft.api.StateMachine;
import io.pekkoraft.failover.Report;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * A state machine whose state is an append-only file, so a capture only has to record the file's
 * length. A four-byte command appends the block with that number. Any other command is appended as
 * it is.
 *
 * <p>Reports {@code paused AT NANOS}: the time from the beginning of a capture until the next
 * command is applied. That is an upper bound on the pause, because it includes the time until that
 * command arrives.
 */
class Blocks implements StateMachine {
  static final int BLOCK = 1 << 20;
  private static final int BUFFER = 64 * 1024;

  private final Path path;
  private FileChannel file;
  private long unflushed;

  /** The start time of the capture whose pause has not been reported yet. */
  private @Nullable Long pausedAt;

  Blocks(Path path) throws IOException {
    this.path = path;
    this.file = FileChannel.open(path, CREATE, WRITE);
  }

  static byte[] block(int number) {
    byte[] bytes = new byte[BLOCK];
    new SplittableRandom(number).nextBytes(bytes);
    return bytes;
  }

  static byte[] add(int block) {
    return ByteBuffer.allocate(Integer.BYTES).putInt(block).array();
  }

  /** Returns the file. Its position marks the end of the state. */
  final FileChannel file() {
    return file;
  }

  @Override
  public byte[] apply(long index, byte[] command) {
    pauseEnds();
    boolean isBlock = command.length == Integer.BYTES;
    try {
      append(ByteBuffer.wrap(isBlock ? block(ByteBuffer.wrap(command).getInt()) : command));
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
    return new byte[0];
  }

  /** Flushes regularly, as databases do, because one large flush would stall other writers. */
  private void append(ByteBuffer bytes) throws IOException {
    while (bytes.hasRemaining()) {
      unflushed += file.write(bytes);
    }
    if (unflushed >= BLOCK) {
      file.force(false);
      unflushed = 0;
    }
  }

  @Override
  public CapturedState capture() {
    if (pausedAt == null) {
      pausedAt = System.nanoTime();
    }
    Thread applies = Thread.currentThread();
    try {
      long length = file.position();
      InputStream in = Files.newInputStream(path); // Open it now: a restore replaces the file.
      return new CapturedState() {
        @Override
        public void writeTo(OutputStream out) throws IOException {
          if (Thread.currentThread().equals(applies)) {
            throw new IOException("the snapshot is written on the thread that applies commands");
          }
          copy(in, length, out);
        }

        @Override
        public void close() {
          try {
            in.close();
          } catch (IOException failure) {
            throw new UncheckedIOException(failure);
          }
        }
      };
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  private void pauseEnds() {
    if (pausedAt != null) {
      Report.say("paused", pausedAt, System.nanoTime() - pausedAt);
      pausedAt = null;
    }
  }

  private static void copy(InputStream in, long length, OutputStream out) throws IOException {
    byte[] bytes = new byte[BUFFER];
    for (long left = length; left > 0; left -= BUFFER) {
      out.write(bytes, 0, in.readNBytes(bytes, 0, (int) Math.min(left, BUFFER)));
    }
  }

  @Override
  public void writeSnapshot(OutputStream out) throws IOException {
    try (InputStream in = Files.newInputStream(path)) {
      copy(in, file.position(), out);
    }
  }

  @Override
  public void restore(InputStream in) throws IOException {
    file.close();
    Files.delete(path);
    file = FileChannel.open(path, CREATE, WRITE);
    byte[] bytes = new byte[BUFFER];
    for (int read = in.read(bytes); read >= 0; read = in.read(bytes)) {
      append(ByteBuffer.wrap(bytes, 0, read));
    }
  }
}
