package io.pekkoraft.journal.store;

import io.pekkoraft.machine.PassingDamage;
import io.pekkoraft.persistence.file.FailedReads;
import io.pekkoraft.persistence.file.TransientIoException;
import io.pekkoraft.persistence.file.UnreadableBlockException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether a failed read of a {@link RocksStore} is damage. The failure itself is always
 * transient, and a temporary thread then reads the file again. The store counts as damaged from the
 * moment when that read has failed as often as {@link FailedReads} demands, until it succeeds. So a
 * bad block is repaired from another member, and an outage of any length ends by itself.
 *
 * <p>One file is watched at a time. Another bad file is found when its read fails again. A watch
 * outlives rollbacks and failed attempts to open the store. Thread-safe.
 */
public final class ReadWatch {
  private static final Logger LOG = LoggerFactory.getLogger(ReadWatch.class);
  private static final int READ_BYTES = 256 << 10;

  private final Duration pause;
  private volatile @Nullable WatchedFile watched;

  public ReadWatch() {
    this(TransientIoException.PAUSE);
  }

  ReadWatch(Duration pause) {
    this.pause = pause;
  }

  /** Begins to watch a file whose read has failed, and returns the exception for that read. */
  synchronized IOException failed(Path store, Path file, Throwable cause) {
    WatchedFile present = watched;
    if (present == null || present.isReadable) {
      present = new WatchedFile(store, file);
      present.thread.setDaemon(true);
      present.thread.start();
      watched = present;
    }
    return StoreErrors.failed(store, cause);
  }

  /** Returns the damage while a file stays unreadable, and otherwise null. */
  public @Nullable IOException damage() {
    WatchedFile present = watched;
    return present == null || present.isReadable ? null : present.damage;
  }

  /** Waits until the watched file counts as damaged or its watch ends, and returns which. */
  boolean awaitDamage() {
    WatchedFile present = watched;
    return present != null && present.isDamaged.join();
  }

  /**
   * Returns whether the last watched file could be read at once. If RocksDB's reads still fail, its
   * own file descriptors may be at fault, as after an outage of a network file system.
   */
  boolean foundNothing() {
    WatchedFile present = watched;
    return present != null && present.isReadable && !present.hasFailed;
  }

  /** Ends the watch and its thread, because the store's files are no longer used. */
  public synchronized void forget() {
    WatchedFile present = watched;
    watched = null;
    if (present != null) {
      present.thread.interrupt();
    }
  }

  private final class WatchedFile {
    private final Thread thread = new Thread(this::watch, "pekko-raft-journal-reread");
    private final Path store;
    private final Path file;
    private final CompletableFuture<Boolean> isDamaged = new CompletableFuture<>();
    private long offset;
    private volatile boolean hasFailed;
    private volatile boolean isReadable;
    private volatile @Nullable IOException damage;

    WatchedFile(Path store, Path file) {
      this.store = store;
      this.file = file;
    }

    private void watch() {
      while (!isReadable && !thread.isInterrupted()) {
        try {
          FailedReads.repeat(this::readToEnd, file, offset, pause);
          isReadable = true;
        } catch (UnreadableBlockException lasting) {
          if (damage == null) {
            damage = new UnreadableFileException(this, lasting);
            isDamaged.complete(true);
          }
        } catch (IOException outage) {
          LockSupport.parkNanos(pause.toNanos());
        }
      }
      isDamaged.complete(false);
      if (isReadable && damage != null) {
        LOG.warn("The journal's store in {} is not damaged after all: its reads work again", store);
      }
    }

    /** Continues where the last attempt has failed. */
    private synchronized int readToEnd() throws IOException {
      ByteBuffer buffer = ByteBuffer.allocate(READ_BYTES);
      try (FileChannel channel = FileChannel.open(file)) {
        while (channel.read(buffer.clear(), offset) >= 0) {
          offset += buffer.position();
        }
      } catch (FileSystemException notOpened) {
        // A rollback or a compaction has removed the file, or the error is not one of reading.
      } catch (IOException failed) {
        hasFailed = true;
        throw failed;
      }
      return 0;
    }
  }

  private static final class UnreadableFileException extends IOException implements PassingDamage {
    private static final long serialVersionUID = 1;
    private final transient WatchedFile of;

    UnreadableFileException(WatchedFile of, UnreadableBlockException block) {
      super(
          ("The journal's store in %s counts as damaged, because reads of %s keep failing: %s."
                  + " Check the disk. The member goes on by itself when the file can be read"
                  + " again, or when another member has sent the state.")
              .formatted(of.store, of.store.relativize(of.file), block.getCause()));
      this.of = of;
    }

    @Override
    public boolean hasPassed() {
      return of.isReadable;
    }

    @Override
    public void checkNow() {
      try {
        of.readToEnd();
        of.isReadable = true;
      } catch (IOException stillFails) {
        // The watch goes on.
      }
    }
  }
}
