package io.pekkoraft.largestate;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import io.pekkoraft.failover.Report;
import io.pekkoraft.testing.Waiting;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Measures the disk's baseline latency by flushing 4 KiB to the members' disk 50 times a second.
 * Reports each flush as {@code flushed AT NANOS}, where AT is the time at which the flush was due,
 * and NANOS is how much later it ended.
 */
final class BareFlushes implements AutoCloseable {
  private static final long EVERY_NANOS = 20_000_000;

  private final CompletableFuture<Void> ended;
  private volatile boolean closed;

  BareFlushes(Path file, Consumer<Report> reports) {
    ended =
        CompletableFuture.runAsync(
            () -> run(file, reports), task -> new Thread(task, "bare flushes").start());
  }

  private void run(Path path, Consumer<Report> reports) {
    try (FileChannel file = FileChannel.open(path, CREATE, WRITE)) {
      for (long due = System.nanoTime(); !closed; due += EVERY_NANOS) {
        Waiting.letPassUntil(due);
        file.write(ByteBuffer.allocate(4096), 0);
        file.force(false);
        long nanos = System.nanoTime() - due;
        reports.accept(new Report("flushed", List.of(Long.toString(due), Long.toString(nanos))));
      }
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  @Override
  public void close() {
    closed = true;
    ended.join();
  }
}
