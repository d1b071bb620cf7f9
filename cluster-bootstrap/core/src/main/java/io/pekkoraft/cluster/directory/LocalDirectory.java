package io.pekkoraft.cluster.directory;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.pekkoraft.cluster.OperatorException;
import io.pekkoraft.persistence.file.DirectoryStorage;
import io.pekkoraft.persistence.file.PosixSupport;
import io.pekkoraft.persistence.file.StoreDirectories;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Prepares a data directory on the local file system: creates it if necessary, and keeps other
 * users out of it. The directory is rejected if it, or one of its main entries, is a symbolic link.
 * It is also rejected if it is not empty but holds no node's data.
 */
public final class LocalDirectory {
  private static final String IDENTITY_NEW = DataDirectory.IDENTITY + ".new";

  /** The lock file. Older versions used {@link #OLD_LOCK}. */
  private static final String LOCK = "lock";

  private static final String OLD_LOCK = "LOCK";

  private static final List<String> NO_LINKS =
      List.of(
          DataDirectory.IDENTITY,
          IDENTITY_NEW,
          LOCK,
          StoreDirectories.JOURNAL,
          StoreDirectories.DESCRIPTORS);

  /** A directory that exists in the root of every new file system. */
  static final String LOST_AND_FOUND = "lost+found";

  /** The files that may exist before IDENTITY has been written. */
  private static final Set<String> MAY_PRECEDE_IDENTITY =
      Set.of(IDENTITY_NEW, LOCK, OLD_LOCK, LOST_AND_FOUND);

  private static final Set<PosixFilePermission> OWNER_DIRECTORY =
      PosixFilePermissions.fromString("rwx------");

  private static final Set<PosixFilePermission> OTHERS =
      PosixFilePermissions.fromString("------rwx");

  private LocalDirectory() {}

  /**
   * Creates the directory if necessary, checks it, and restricts its permissions.
   *
   * @throws OperatorException if the directory must not be used
   */
  static void prepare(Path directory) throws IOException {
    PosixSupport.require(directory);
    create(directory);
    if (!Files.exists(directory.resolve(DataDirectory.IDENTITY), NOFOLLOW_LINKS)
        && !hasGroup(directory)) {
      refuseForeignContent(directory);
    }
    for (String name : NO_LINKS) {
      if (Files.isSymbolicLink(directory.resolve(name))) {
        throw DataDirectory.refuse(
            directory,
            "has a symbolic link in it, '"
                + name
                + "'; replace the link with the real file or directory");
      }
    }
    if (PosixSupport.isPresent(directory)) {
      restrictPermissions(directory);
    }
  }

  /** Whether the file system is case-insensitive, as on macOS. */
  static boolean ignoresCase(Path directory) throws IOException {
    Path lower = directory.resolve(DataDirectory.IDENTITY.toLowerCase(Locale.ROOT));
    return Files.exists(lower)
        && Files.isSameFile(lower, directory.resolve(DataDirectory.IDENTITY));
  }

  private static void create(Path directory) throws IOException {
    if (Files.isSymbolicLink(directory)) {
      throw DataDirectory.refuse(directory, "is a symbolic link; name the directory itself");
    }
    if (Files.exists(directory, NOFOLLOW_LINKS)) {
      if (!Files.isDirectory(directory, NOFOLLOW_LINKS)) {
        throw DataDirectory.refuse(directory, "is not a directory");
      }
      return;
    }
    DirectoryStorage.createDirectory(directory);
  }

  /**
   * Restricts the directory to its owner. That fails if the owner is not the user of this process,
   * as with a volume shared through a Unix group. Such a directory is accepted if users outside the
   * group cannot read or change its content.
   */
  private static void restrictPermissions(Path directory) throws IOException {
    try {
      Files.setPosixFilePermissions(directory, OWNER_DIRECTORY);
    } catch (FileSystemException notTheOwner) {
      if (isReadOnly(directory, notTheOwner)) {
        throw DataDirectory.refuse(
            directory,
            "is on a file system that is mounted read-only. Mount it for writing, or choose another"
                + " data directory");
      }
      requireWritable(directory);
      requireOthersKeptOut(directory);
    }
  }

  /**
   * Whether the directory is mounted read-only. The error text is checked too, because Java does
   * not notice a read-only bind mount: it reports the flags of the underlying file system.
   */
  private static boolean isReadOnly(Path directory, FileSystemException refused)
      throws IOException {
    return Files.getFileStore(directory).isReadOnly()
        || String.valueOf(refused.getReason()).contains("Read-only file system");
  }

  private static void requireWritable(Path directory) throws IOException {
    if (!Files.isWritable(directory)) {
      throw DataDirectory.refuse(
          directory,
          "belongs to the user '"
              + Files.getOwner(directory)
              + "', and this process may not write to it. Run the node as that user, or make the"
              + " node's user the owner by running this as root: chown -R USER '"
              + directory
              + "'");
    }
  }

  private static void requireOthersKeptOut(Path directory) throws IOException {
    Set<PosixFilePermission> granted = Files.getPosixFilePermissions(directory);
    if (granted.contains(PosixFilePermission.OTHERS_WRITE)) {
      throw unsafePermissions(directory, "every user of this machine can change what is in it");
    }
    if (!granted.contains(PosixFilePermission.OTHERS_EXECUTE)) {
      return;
    }
    try (Stream<Path> files = Files.list(directory)) {
      for (Path file : files.toList()) {
        if (!Collections.disjoint(Files.getPosixFilePermissions(file, NOFOLLOW_LINKS), OTHERS)) {
          throw unsafePermissions(
              directory, "every user of this machine has access to '" + file.getFileName() + "'");
        }
      }
    }
  }

  private static OperatorException unsafePermissions(Path directory, String danger)
      throws IOException {
    return DataDirectory.refuse(
        directory,
        "is not safe: "
            + danger
            + ". Remove that permission, as root or as its owner '"
            + Files.getOwner(directory)
            + "': chmod -R o-rwx '"
            + directory
            + "'");
  }

  /**
   * Returns the absolute, normalized path.
   *
   * @throws OperatorException if {@code ..} follows a symbolic link, because normalizing could then
   *     yield a different directory than the operating system would open
   */
  public static Path requireUnambiguous(Path configured) {
    Path walked = configured.toAbsolutePath();
    Path before = walked.getRoot();
    for (Path name : walked) {
      if (name.toString().equals("..") && Files.isSymbolicLink(before)) {
        throw DataDirectory.refuse(
            configured,
            "is ambiguous, because it has '..' behind a symbolic link, '"
                + before
                + "'; name the directory without '..'");
      }
      before = before.resolve(name);
    }
    return walked.normalize();
  }

  /**
   * Whether the directory contains a group. If it does and has no IDENTITY file, that file has been
   * lost: the directory is not new.
   */
  private static boolean hasGroup(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files
          .filter(file -> String.valueOf(file.getFileName()).startsWith(DataDirectory.GROUP))
          .filter(group -> Files.isDirectory(group, NOFOLLOW_LINKS))
          .anyMatch(group -> Files.isDirectory(group.resolve(GroupDirectory.SNAPSHOTS)));
    }
  }

  /** Whether a directory with this file in it still counts as empty. */
  public static boolean mayPrecedeIdentity(Path file) {
    return MAY_PRECEDE_IDENTITY.contains(String.valueOf(file.getFileName()));
  }

  private static void refuseForeignContent(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      @Nullable Path foreign =
          files.filter(file -> !mayPrecedeIdentity(file)).findFirst().orElse(null);
      if (foreign != null) {
        throw DataDirectory.refuse(
            directory,
            "has no IDENTITY file but is not empty ('"
                + foreign.getFileName()
                + "' is there). If it is a node's data directory, its"
                + " IDENTITY was lost: restore it. Otherwise choose an empty directory");
      }
    }
  }
}
