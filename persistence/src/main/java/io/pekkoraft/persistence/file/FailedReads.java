package io.pekkoraft.persistence.file;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.DELETE_ON_CLOSE;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.apache.pekko.annotation.InternalApi;

/**
 * Distinguishes an unreadable block from an outage of the disk. Both make a read fail with the same
 * error. The difference matters because an outage of shared storage hits all members at once, and
 * they must not all treat their data as lost.
 */
@InternalApi
public final class FailedReads {
  private static final int ATTEMPTS = 5;

  /** A read that can be repeated. */
  public interface Read {
    int run() throws IOException;
  }

  private FailedReads() {}

  /**
   * Repeats a read that has failed. Blocks.
   *
   * @throws TransientIoException if the disk does not accept writes either
   * @throws UnreadableBlockException if the read keeps failing on a disk that works otherwise
   */
  public static int repeat(Read read, Path file, long offset, Duration pause) throws IOException {
    for (int attempt = 1; ; attempt++) {
      try {
        return read.run();
      } catch (IOException failed) {
        if (!diskAcceptsWrites(file.resolveSibling(".")) || !sleep(pause)) {
          throw new TransientIoException(
              "[%s] cannot be read: %s".formatted(file, failed.getMessage()), failed);
        }
        if (attempt == ATTEMPTS) {
          throw new UnreadableBlockException(file.toString(), offset, failed);
        }
      }
    }
  }

  /** Returns whether the disk accepts a change of a directory, and flushes it. */
  private static boolean diskAcceptsWrites(Path directory) {
    try {
      touch(directory);
      DirectoryStorage.sync(directory);
      return true;
    } catch (IOException failed) {
      return false;
    }
  }

  /**
   * Rewrites a directory's time, which needs no free space. Only its owner may do that, so other
   * users create an empty file, and delete it at once.
   */
  private static void touch(Path directory) throws IOException {
    try {
      Files.setLastModifiedTime(directory, Files.getLastModifiedTime(directory));
    } catch (FileSystemException refused) {
      Files.newByteChannel(directory.resolve("write-probe.tmp"), CREATE, WRITE, DELETE_ON_CLOSE)
          .close();
    }
  }

  /** Returns false if the thread is interrupted. */
  private static boolean sleep(Duration pause) {
    try {
      Thread.sleep(pause.toMillis());
      return true;
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      return false;
    }
  }
}
