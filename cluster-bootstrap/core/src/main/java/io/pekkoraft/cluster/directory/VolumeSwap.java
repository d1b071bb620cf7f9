package io.pekkoraft.cluster.directory;

import io.pekkoraft.persistence.file.DirectoryStorage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Replaces the content of a data directory that cannot be renamed, such as a mount point. The new
 * content comes from the subdirectory {@link #NEW}, and the old content is moved to another
 * subdirectory.
 *
 * <p>The exchange is committed when the subdirectory {@link #LEAVING} is created. Each later step
 * is a rename, and the names of the existing subdirectories show which step is next. A node or tool
 * that opens the directory finishes an interrupted exchange first, so it never sees a mix of old
 * and new files. All methods block.
 */
public final class VolumeSwap {
  static final String NEW = "anew";
  static final String KEPT = "kept-";

  /** Collects the old content, and is then renamed to {@code kept-N}. */
  static final String LEAVING = "anew.leaving";

  /** The name to which {@link #NEW} is renamed once all old content has been moved away. */
  static final String ARRIVING = "anew.arriving";

  private static final Pattern OWN = Pattern.compile("anew(\\.leaving|\\.arriving)?|kept-\\d+");

  private VolumeSwap() {}

  /**
   * Whether an exchange leaves this file in place. Examples are the lock file and the
   * subdirectories that exchanges create.
   */
  public static boolean isBesideContent(Path file) {
    return OWN.matcher(String.valueOf(file.getFileName())).matches()
        || LocalDirectory.mayPrecedeIdentity(file);
  }

  /**
   * Performs the exchange. The caller must hold the directory's lock, and {@link #NEW} must be
   * complete.
   */
  static void exchange(Path directory) throws IOException {
    DirectoryStorage.createDirectory(directory.resolve(LEAVING));
    FileOwner.copy(directory, directory.resolve(LEAVING)); // so the node's user may write there
    finish(directory);
  }

  /**
   * Finishes an interrupted exchange, if there is one.
   *
   * @throws io.pekkoraft.persistence.file.DirectoryInUseException if the exchange is still running
   */
  public static void finishInterrupted(Path directory) throws IOException {
    if (Files.exists(directory.resolve(LEAVING)) || Files.exists(directory.resolve(ARRIVING))) {
      DirectoryStorage locked = DirectoryStorage.openExistingForRepair(directory);
      try (locked) {
        finish(directory);
      }
    }
  }

  /**
   * Finishes the exchange, which is already committed. If a step fails, the error therefore tells
   * the operator that the next start will complete the exchange.
   */
  private static void finish(Path directory) throws IOException {
    try {
      takeRemainingSteps(directory);
    } catch (IOException failed) {
      throw new IOException(
          ("replacing the content of %s has begun, but cannot continue (%s). Nothing is lost, so"
                  + " delete nothing in it. Remove the cause, such as a mount point inside it. The"
                  + " next start of the node then puts the new content in place")
              .formatted(directory, failed),
          failed);
    }
  }

  private static void takeRemainingSteps(Path directory) throws IOException {
    Path leaving = directory.resolve(LEAVING);
    Path arriving = directory.resolve(ARRIVING);
    if (Files.exists(leaving)) {
      if (Files.notExists(arriving)) {
        moveContent(directory, leaving);
        rename(directory.resolve(NEW), arriving);
      }
      rename(leaving, DirectoryRewrite.firstFree(directory.resolve(KEPT)));
    }
    if (Files.exists(arriving)) {
      moveContent(arriving, directory);
      DirectoryTree.deleteLocal(arriving);
      DirectoryStorage.sync(directory);
    }
  }

  private static void moveContent(Path from, Path to) throws IOException {
    List<Path> content;
    try (Stream<Path> files = Files.list(from)) {
      content = files.filter(file -> !isBesideContent(file)).toList();
    }
    for (Path file : content) {
      Files.move(file, to.resolve(file.getFileName()), StandardCopyOption.ATOMIC_MOVE);
    }
    DirectoryStorage.sync(to);
    DirectoryStorage.sync(from);
  }

  private static void rename(Path from, Path to) throws IOException {
    Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
    DirectoryStorage.sync(Objects.requireNonNull(to.getParent()));
  }
}
