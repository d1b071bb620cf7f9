package io.pekkoraft.persistence.file;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Ensures that a directory has one owner. A file lock excludes other processes. File locks are held
 * per process, so a static set of paths excludes other owners in this process.
 *
 * <p>No blocking call is made on the locked channel, because an interrupt would close the channel
 * and release the lock.
 */
final class DirectoryLock {
  static final String FILE_NAME = "lock";

  private static final Set<Path> HELD_HERE = ConcurrentHashMap.newKeySet();

  private final Path directory;
  private final FileChannel channel;
  private final AtomicBoolean released = new AtomicBoolean();

  private DirectoryLock(Path directory, FileChannel channel) {
    this.directory = directory;
    this.channel = channel;
  }

  /** Acquires an exclusive lock. */
  static DirectoryLock acquire(Path directory) throws IOException {
    return acquire(directory, false);
  }

  /**
   * Acquires a shared lock, which excludes writers. The lock file must exist, and only needs to be
   * readable.
   */
  static DirectoryLock acquireShared(Path directory) throws IOException {
    return acquire(directory, true);
  }

  private static DirectoryLock acquire(Path directory, boolean shared) throws IOException {
    // Check this first: opening and closing the lock file again would release the process's lock.
    if (!HELD_HERE.add(directory)) {
      throw new DirectoryInUseException(directory.toString(), "another store of this process");
    }
    boolean interrupted = Thread.interrupted();
    boolean acquired = false;
    try {
      DirectoryLock lock = new DirectoryLock(directory, lockFile(directory, shared));
      acquired = true;
      return lock;
    } finally {
      if (!acquired) {
        HELD_HERE.remove(directory);
      }
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  private static FileChannel lockFile(Path directory, boolean shared) throws IOException {
    Path file = directory.resolve(FILE_NAME);
    if (!shared && !Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
      DirectoryStorage.createOwnerOnly(file);
    }
    StandardOpenOption access = shared ? StandardOpenOption.READ : StandardOpenOption.WRITE;
    FileChannel channel = FileChannel.open(file, access, LinkOption.NOFOLLOW_LINKS);
    @Nullable FileLock lock;
    try {
      lock = channel.tryLock(0, Long.MAX_VALUE, shared);
    } catch (OverlappingFileLockException heldByAnotherClassLoader) {
      // Leak the channel, because closing it would also release the other owner's lock.
      throw new DirectoryInUseException(directory.toString(), "another store of this process");
    }
    if (lock == null) {
      channel.close();
      throw new DirectoryInUseException(directory.toString(), "another process");
    }
    return channel;
  }

  void release() throws IOException {
    if (released.compareAndSet(false, true)) {
      try {
        channel.close();
      } finally {
        HELD_HERE.remove(directory);
      }
    }
  }
}
