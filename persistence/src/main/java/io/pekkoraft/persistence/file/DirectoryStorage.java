package io.pekkoraft.persistence.file;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;

/**
 * A directory of the local file system, locked for as long as it is open. It is created with mode
 * 0700, its files with 0600, since they hold an application's data.
 */
@InternalApi
public final class DirectoryStorage implements Storage {
  /**
   * Large files are freed in steps of this size, because other flushes stall while the file system
   * frees blocks.
   */
  static final long TRUNCATE_STEP_BYTES = 2 << 20;

  private final Path directory;
  private final @Nullable DirectoryLock lock;

  /** The number of open readers per file. */
  private final Map<String, Integer> readers = new ConcurrentHashMap<>();

  private DirectoryStorage(Path directory, @Nullable DirectoryLock lock) {
    this.directory = directory;
    this.lock = lock;
  }

  /** Opens and locks {@code directory}, creating it and its parents if needed. */
  public static DirectoryStorage open(Path directory) throws IOException {
    Path absolute = directory.toAbsolutePath().normalize();
    createDirectory(absolute);
    // Lock the real path, so that different spellings of one directory share the lock.
    Path real = absolute.toRealPath();
    return new DirectoryStorage(real, DirectoryLock.acquire(real));
  }

  /**
   * Opens an existing directory for inspection. Nothing is created, so the medium may be read-only.
   * The directory is locked only if it already has a lock file.
   *
   * @throws DirectoryInUseException if a writer has the directory open
   * @throws LinkRefusedException if the directory is a symbolic link
   */
  public static DirectoryStorage openExisting(Path directory) throws IOException {
    Path real = realPath(directory);
    return new DirectoryStorage(real, hasLockFile(real) ? DirectoryLock.acquireShared(real) : null);
  }

  /**
   * Opens an existing directory for writing. It is locked only if it already has a lock file.
   *
   * @throws DirectoryInUseException if a reader or writer has the directory open
   * @throws LinkRefusedException if the directory is a symbolic link
   */
  public static DirectoryStorage openExistingForRepair(Path directory) throws IOException {
    Path real = realPath(directory);
    return new DirectoryStorage(real, hasLockFile(real) ? DirectoryLock.acquire(real) : null);
  }

  private static Path realPath(Path directory) throws IOException {
    Path absolute = directory.toAbsolutePath().normalize();
    LinkRefusedException.throwIfLink(absolute);
    return absolute.toRealPath();
  }

  private static boolean hasLockFile(Path directory) {
    return Files.exists(directory.resolve(DirectoryLock.FILE_NAME), LinkOption.NOFOLLOW_LINKS);
  }

  /**
   * Durably creates a directory and its missing parents, with owner-only permissions.
   *
   * @throws LinkRefusedException if the directory is a symbolic link. Its parents may be links
   */
  public static void createDirectory(Path directory) throws IOException {
    PosixSupport.require(directory);
    createDirectory(directory, DirectoryStorage::sync);
  }

  /** Makes the entries of a directory durable. */
  interface Flush {
    void flush(Path directory) throws IOException;
  }

  static void createDirectory(Path directory, Flush flush) throws IOException {
    LinkRefusedException.throwIfLink(directory);
    if (Files.exists(directory, LinkOption.NOFOLLOW_LINKS)) {
      if (!Files.isDirectory(directory, LinkOption.NOFOLLOW_LINKS)) {
        throw new FileSystemException(directory.toString(), null, "is a file, not a directory");
      }
      flushParent(directory, flush);
      return;
    }
    Path parent = directory.getParent();
    boolean parentIsLink =
        parent != null && Files.isSymbolicLink(parent) && Files.isDirectory(parent);
    if (parent != null && !parentIsLink) {
      createDirectory(parent, flush);
    }
    try {
      Files.createDirectory(directory, PosixSupport.attributes(directory, "rwx------"));
    } catch (FileAlreadyExistsException createdMeanwhile) {
      createDirectory(directory, flush);
      return;
    }
    if (parent != null) {
      flush.flush(parent);
    }
  }

  /**
   * Flushes the parent of an existing directory, because the process that created the directory may
   * have been killed before its own flush.
   */
  private static void flushParent(Path directory, Flush flush) throws IOException {
    Path parent = directory.getParent();
    try {
      if (parent != null) {
        flush.flush(parent);
      }
    } catch (AccessDeniedException notOurs) {
      // A process that cannot read the parent is unlikely to have created the directory.
    }
  }

  /** Creates an empty file that nobody else may read. */
  static void createOwnerOnly(Path file) throws IOException {
    Files.createFile(file, PosixSupport.attributes(file, "rw-------"));
  }

  /**
   * {@inheritDoc}
   *
   * @throws LinkRefusedException if the directory contains a symbolic link. Skipping the link would
   *     make its target look like a missing file
   */
  @Override
  public List<String> list() throws IOException {
    List<Path> files;
    try (Stream<Path> all = Files.list(directory)) {
      files = all.sorted().toList();
    }
    List<String> names = new ArrayList<>();
    for (Path file : files) {
      LinkRefusedException.throwIfLink(file);
      if (isFile(file) && !file.endsWith(DirectoryLock.FILE_NAME)) {
        names.add(file.getFileName().toString());
      }
    }
    return List.copyOf(names);
  }

  /** Unlike {@link Files#isRegularFile}, does not report an I/O error as a missing file. */
  private static boolean isFile(Path path) throws IOException {
    try {
      return Files.readAttributes(path, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS)
          .isRegularFile();
    } catch (NoSuchFileException missing) {
      return false;
    }
  }

  @Override
  public StorageFile create(String name) throws IOException {
    Path file = resolve(name);
    createOwnerOnly(file);
    return new LocalFile(file, true, () -> {});
  }

  @Override
  public StorageFile open(String name) throws IOException {
    return new LocalFile(existing(name), true, () -> {});
  }

  @Override
  public StorageFile openForReading(String name) throws IOException {
    readers.merge(name, 1, Integer::sum); // first, so that deleteGradually sees this reader
    Runnable closed = () -> readers.computeIfPresent(name, (any, n) -> n == 1 ? null : n - 1);
    try {
      return new LocalFile(existing(name), false, closed);
    } catch (IOException | RuntimeException notOpened) {
      closed.run();
      throw notOpened;
    }
  }

  @Override
  public void rename(String from, String to) throws IOException {
    try {
      InodeMark.beforeRename(resolve(from), resolve(to));
    } catch (IOException failed) {
      // The mark must not stop the log. Its next renewal reports a disk that keeps failing.
    }
    Files.move(resolve(from), resolve(to), StandardCopyOption.ATOMIC_MOVE);
  }

  @Override
  public void delete(String name) throws IOException {
    Files.deleteIfExists(resolve(name));
  }

  /**
   * Unlinks the file and truncates it in steps. A file with open readers or other hard links is
   * only unlinked.
   */
  @Override
  public void deleteGradually(String name) throws IOException {
    Path file = resolve(name);
    if (!Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)
        || Files.size(file) <= TRUNCATE_STEP_BYTES
        || !Files.isWritable(file)
        || !PosixSupport.isPresent(file)
        || !Files.getAttribute(file, "unix:nlink").equals(1)) {
      delete(name);
      return;
    }
    try (RandomAccessFile unlinked = LocalFile.open(file, true)) {
      delete(name);
      if (!readers.containsKey(name)) {
        syncDirectory(); // otherwise a crash could bring back a truncated file
        for (long left = unlinked.length() - TRUNCATE_STEP_BYTES;
            left > 0;
            left -= TRUNCATE_STEP_BYTES) {
          unlinked.setLength(left);
          unlinked.getFD().sync();
        }
      }
    }
  }

  @Override
  public void syncDirectory() throws IOException {
    sync(directory);
  }

  /**
   * Flushes a directory, so that its entries are durable. An interrupt closes the channel and hides
   * the result of the flush. The flush is then repeated on a second channel. That channel is opened
   * before the first flush, because a channel that is opened later might not report an I/O error of
   * that flush.
   */
  public static void sync(Path directory) throws IOException {
    if (!PosixSupport.isPresent(directory)) {
      PosixSupport.require(directory);
      return;
    }
    boolean interrupted = Thread.interrupted();
    try (FileChannel first = FileChannel.open(directory, StandardOpenOption.READ);
        FileChannel second = FileChannel.open(directory, StandardOpenOption.READ)) {
      try {
        first.force(true);
      } catch (ClosedByInterruptException closed) {
        interrupted |= Thread.interrupted();
        second.force(true);
      }
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /** Creates a hard link and flushes the file. Returns false if no link can be made there. */
  public static boolean tryLink(Path link, Path existing) throws IOException {
    try {
      Files.createLink(link, existing.toRealPath());
    } catch (IOException | UnsupportedOperationException impossible) {
      return false;
    }
    sync(link);
    return true;
  }

  /** Returns the path of a file of this directory, whether or not the file exists. */
  public Path pathOf(String name) {
    return resolve(name);
  }

  private Path existing(String name) throws IOException {
    Path file = resolve(name);
    if (!isFile(file)) {
      throw new NoSuchFileException(file.toString());
    }
    return file;
  }

  private Path resolve(String name) {
    boolean elsewhere = name.isEmpty() || name.equals(".") || name.equals("..");
    if (elsewhere || name.indexOf('/') >= 0 || name.equals(DirectoryLock.FILE_NAME)) {
      throw new IllegalArgumentException("[" + name + "] is not the name of a file of this store");
    }
    return directory.resolve(name);
  }

  @Override
  public long usableBytes() throws IOException {
    return Files.getFileStore(directory).getUsableSpace();
  }

  @Override
  public long totalBytes() throws IOException {
    return Files.getFileStore(directory).getTotalSpace();
  }

  @Override
  public String describe() {
    return directory.toString();
  }

  @Override
  public void close() throws IOException {
    if (lock != null) {
      lock.release();
    }
  }
}
