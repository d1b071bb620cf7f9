package io.pekkoraft.cluster.directory;

import io.pekkoraft.cluster.OperatorException;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.persistence.file.DirectoryInUseException;
import io.pekkoraft.persistence.file.DirectoryStorage;
import io.pekkoraft.persistence.file.DirectoryStorageProvider;
import io.pekkoraft.persistence.file.Storage;
import io.pekkoraft.persistence.file.StoreDirectories;
import io.pekkoraft.persistence.wal.inspection.OfflineLog;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Objects;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * Replaces a data directory with a new one, which cannot be used until it is complete. The old
 * directory is kept next to the new one. If the old directory cannot be renamed, its content is
 * moved into a subdirectory instead.
 */
public final class DirectoryRewrite {
  private static final String UNFINISHED = ".anew";
  private static final String KEPT = ".kept-";

  /**
   * A marker file that exists in the new directory until it is completely written. Without the
   * marker, a partly written log would look valid.
   */
  private static final String MARK = "UNFINISHED";

  private final Path directory;
  private final boolean isVolume;

  /** Writes a data directory. */
  public interface Writing {
    void write(Path into) throws IOException;
  }

  /** Writes the groups into a new data directory. */
  public interface Content {
    void write(DataDirectory data, OfflineLog log) throws IOException;
  }

  public DirectoryRewrite(Path directory) throws IOException {
    this(directory, isVolume(LocalDirectory.requireUnambiguous(directory)));
  }

  DirectoryRewrite(Path directory, boolean isVolume) {
    this.directory = LocalDirectory.requireUnambiguous(directory);
    this.isVolume = isVolume;
  }

  /**
   * Whether the directory cannot be renamed, because it is a mount point or its parent is not
   * writable.
   */
  private static boolean isVolume(Path directory) throws IOException {
    Path parent = Objects.requireNonNullElse(directory.getParent(), directory);
    return Files.exists(directory)
        && (!Files.isWritable(parent)
            || !Files.getFileStore(directory).equals(Files.getFileStore(parent)));
  }

  private Path beside(String suffix) {
    return directory.resolveSibling(directory.getFileName() + suffix);
  }

  /** Returns the path to which the current content will be moved. */
  public Path kept() {
    return firstFree(isVolume ? directory.resolve(VolumeSwap.KEPT) : beside(KEPT));
  }

  /** Appends the lowest number that gives an unused file name. */
  static Path firstFree(Path name) {
    int number = 1;
    while (Files.exists(Path.of(name.toString() + number))) {
      number++;
    }
    return Path.of(name.toString() + number);
  }

  /**
   * @param directory the target directory, which need not exist
   * @throws OperatorException if the directory's disk lacks the space for the groups' states and
   *     one log segment
   */
  public static void requireRoom(Path directory, long stateBytes) throws IOException {
    long bytes = stateBytes + OfflineLog.SEGMENT_SIZE;
    Path existing = directory.toAbsolutePath();
    while (!Files.exists(existing)) {
      existing = Objects.requireNonNull(existing.getParent());
    }
    long usable = Files.getFileStore(existing).getUsableSpace();
    if (usable < bytes) {
      throw OperatorException.refused(
          "the new data needs %d bytes, but the disk of %s has %d left: free some space, or name"
                  .formatted(bytes, existing, usable)
              + " another directory");
    }
  }

  /** Writes the new directory at a temporary path, and then moves it into place. Blocks. */
  public void replace(Writing writing) throws IOException {
    Path unfinished = isVolume ? directory.resolve(VolumeSwap.NEW) : beside(UNFINISHED);
    if (isUnfinished(unfinished)) {
      discard(unfinished);
    }
    if (!isEmpty(unfinished)) {
      throw leftOver(unfinished);
    }
    Path kept = kept();
    writing.write(unfinished);
    FileOwner.copy(directory, unfinished);
    if (isVolume) {
      VolumeSwap.exchange(directory);
      return;
    }
    if (Files.exists(directory)) {
      Files.move(directory, kept, StandardCopyOption.ATOMIC_MOVE);
    }
    Files.move(unfinished, directory, StandardCopyOption.ATOMIC_MOVE);
    DirectoryStorage.sync(Objects.requireNonNull(directory.getParent()));
  }

  /**
   * Empties the directory of an interrupted attempt. The marker file is deleted last, so this
   * method can be repeated after a crash.
   */
  private static void discard(Path unfinished) throws IOException {
    try (DirectoryStorage locked = DirectoryStorage.openExistingForRepair(unfinished);
        Stream<Path> files = Files.list(unfinished)) {
      if (!isUnfinished(unfinished)) {
        return; // a concurrent attempt has just finished
      }
      for (Path file : files.toList()) {
        if (!file.endsWith(MARK) && !LocalDirectory.mayPrecedeIdentity(file)) {
          DirectoryTree.deleteLocal(file);
        }
      }
      locked.syncDirectory();
      locked.delete(MARK);
    } catch (DirectoryInUseException used) {
      throw OperatorException.refused(
          "another recover or restore is writing " + unfinished + ": wait until it has ended");
    }
  }

  /**
   * Writes a new data directory, which is marked as unfinished until it is complete. Blocks. If the
   * thread is interrupted, the method removes what it has written, and fails.
   *
   * @param into a directory that is empty or does not exist yet
   */
  public static void write(
      Path into, String cluster, NodeId node, LongSupplier random, Content content)
      throws IOException {
    Path directory = LocalDirectory.requireUnambiguous(into);
    requireEmpty(directory);
    boolean isNew = Files.notExists(directory);
    try (DataDirectory data =
        DataDirectory.open(new DirectoryStorageProvider(), directory, cluster, node, random)) {
      if (Files.exists(directory.resolve(StoreDirectories.JOURNAL))) {
        throw notEmpty(directory); // a concurrent restore or recovery came first
      }
      fill(data, content);
    } catch (IOException failed) {
      if (!Thread.currentThread().isInterrupted() || !isUnfinished(directory)) {
        throw failed;
      }
      discard(directory);
      if (isNew && isEmpty(directory)) {
        DirectoryTree.deleteLocal(directory);
      }
      throw new IOException("the command was interrupted, and nothing was changed", failed);
    }
  }

  /** Fails if the thread is interrupted. Long steps call this, because files ignore interrupts. */
  public static void requireUninterrupted() throws InterruptedIOException {
    if (Thread.currentThread().isInterrupted()) {
      throw new InterruptedIOException();
    }
  }

  private static void fill(DataDirectory data, Content content) throws IOException {
    try {
      data.files().create(MARK).close();
      data.files().syncDirectory();
      try (OfflineLog log = OfflineLog.create(data.path().resolve(StoreDirectories.JOURNAL))) {
        content.write(data, log);
      }
      FileOwner.copy(data.path(), data.path());
      requireUninterrupted();
      data.files().delete(MARK);
      data.files().syncDirectory();
    } catch (IOException failed) {
      throw unfinished(data.path(), failed.toString(), failed);
    } catch (OperatorException refused) {
      throw unfinished(data.path(), refused.getMessage(), refused);
    }
  }

  private static IOException unfinished(Path into, String why, Exception cause) {
    return new IOException(
        into + " is unfinished (" + why + "): fix that, delete it and begin again", cause);
  }

  /**
   * @throws OperatorException if {@link #write} was interrupted in this directory
   */
  public static void requireFinished(Path directory, Storage files) throws IOException {
    if (files.list().contains(MARK)) {
      throw DataDirectory.refuse(
          directory,
          "is unfinished: bin/raft recover or restore was cut short. Empty it, and give that"
              + " command again");
    }
  }

  public static boolean isEmpty(Path directory) throws IOException {
    if (!Files.exists(directory)) {
      return true;
    }
    if (!Files.isDirectory(directory)) {
      throw OperatorException.refused(directory + " is a file: name a directory");
    }
    try (Stream<Path> files = Files.list(directory)) {
      return files.allMatch(LocalDirectory::mayPrecedeIdentity);
    }
  }

  /**
   * @throws OperatorException if the directory is not empty
   */
  public static void requireEmpty(Path directory) throws IOException {
    if (!isEmpty(directory)) {
      throw notEmpty(directory);
    }
  }

  /** Whether {@link #write} was interrupted in this directory, or is still running. */
  public static boolean isUnfinished(Path directory) {
    return Files.exists(directory.resolve(MARK));
  }

  private static OperatorException notEmpty(Path directory) {
    return isUnfinished(directory)
        ? leftOver(directory)
        : OperatorException.configuration(directory + " is not empty: name a new directory");
  }

  public static OperatorException leftOver(Path directory) {
    return OperatorException.configuration(
        directory
            + " is unfinished. Unless another recover or restore is writing it, delete it and begin"
            + " again");
  }
}
