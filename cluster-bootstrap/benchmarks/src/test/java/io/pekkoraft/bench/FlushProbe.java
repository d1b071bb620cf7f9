package io.pekkoraft.bench;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;

/** Measures how long a disk takes to flush a small write to a preallocated file. */
final class FlushProbe {
  private static final int WRITE_BYTES = 4096;
  private static final int WRITES = 1024;

  private FlushProbe() {}

  /** Writes and flushes for a second. */
  static Histogram run(Path directory) throws IOException {
    Path path = directory.resolve("probe");
    Histogram flushes = new ConcurrentHistogram(3);
    try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
      file.write(new byte[WRITES * WRITE_BYTES]);
      file.getChannel().force(true);
      long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(1);
      for (int i = 0; System.nanoTime() < end; i++) {
        long start = System.nanoTime();
        file.getChannel()
            .write(ByteBuffer.allocate(WRITE_BYTES), (long) (i % WRITES) * WRITE_BYTES);
        file.getChannel().force(false);
        flushes.recordValue(System.nanoTime() - start);
      }
    } finally {
      Files.deleteIfExists(path);
    }
    return flushes;
  }
}
