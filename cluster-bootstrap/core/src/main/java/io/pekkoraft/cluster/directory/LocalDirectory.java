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
 * Checks a data directory on the local file system: it has no symbolic links and no foreign
 * content, and other users have no access to it.
 */
public final class LocalDirectory {
  private static final String IDENTITY_NEW = DataDirectory.IDENTITY + ".new";

  /** What locks it, and what locked it in older versions. */
  private static final String LOCK = "lock";

  private static final String OLD_LOCK = "LOCK";

  private static final List<String> NO_LINKS =
      List.of(
          DataDirectory.IDENTITY,
          IDENTITY_NEW,
          LOCK,
          StoreDirectories.JOURNAL,
          StoreDirectories.DESCRIPTORS);

  /** What a new file system has in it. */
  private static final String OF_VOLUME = "lost+found";

  /** What may stand in a directory whose IDENTITY was not finished, or that is a mount point. */
  private static final Set<String> MAY_PRECEDE_IDENTITY =
      Set.of(IDENTITY_NEW, LOCK, OLD_LOCK, OF_VOLUME);

  private static final Set<PosixFilePermission> OWNER_DIRECTORY =
      PosixFilePermissions.fromString("rwx------");

  private static final Set<PosixFilePermission> OTHERS =
      PosixFilePermissions.fromString("------rwx");

  private LocalDirectory() {}

  /**
   * Creates it if there is none, and sees to it that others are kept out.
   *
   * @throws OperatorException if it must not be used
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
            directory, "has a symbolic link in it, '" + name + "'; put the real one there");
      }
    }
    if (PosixSupport.isPresent(directory)) {
      keepOthersOut(directory);
    }
  }

  /** Whether the disk takes names that differ only in case for the same, as on macOS. */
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
   * Makes a directory of this process's user its alone. One of somebody else, such as a volume that
   * belongs to a group, will do as it is if nobody outside of the group can read or change what is
   * in it.
   */
  private static void keepOthersOut(Path directory) throws IOException {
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

  /** Of a mount of a part of a file system, Java reports the flags of the whole. */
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
              + "', and this process may not write to it. Run the node as that user, or give the"
              + " node's user the directory, as root: chown -R USER '"
              + directory
              + "'");
    }
  }

  private static void requireOthersKeptOut(Path directory) throws IOException {
    Set<PosixFilePermission> granted = Files.getPosixFilePermissions(directory);
    if (granted.contains(PosixFilePermission.OTHERS_WRITE)) {
      throw open(directory, "every user of this machine can change what is in it");
    }
    if (!granted.contains(PosixFilePermission.OTHERS_EXECUTE)) {
      return;
    }
    try (Stream<Path> files = Files.list(directory)) {
      for (Path file : files.toList()) {
        if (!Collections.disjoint(Files.getPosixFilePermissions(file, NOFOLLOW_LINKS), OTHERS)) {
          throw open(
              directory, "every user of this machine has access to '" + file.getFileName() + "'");
        }
      }
    }
  }

  private static OperatorException open(Path directory, String danger) throws IOException {
    return DataDirectory.refuse(
        directory,
        "is not safe: "
            + danger
            + ". Take that away, as root or as its owner '"
            + Files.getOwner(directory)
            + "': chmod -R o-rwx '"
            + directory
            + "'");
  }

  /**
   * The directory that a path means, as text and to the system alike: these differ if {@code ..}
   * follows a symbolic link.
   *
   * @throws OperatorException if they differ
   */
  public static Path requireUnambiguous(Path configured) {
    Path walked = configured.toAbsolutePath();
    Path before = walked.getRoot();
    for (Path name : walked) {
      if (name.toString().equals("..") && Files.isSymbolicLink(before)) {
        throw DataDirectory.refuse(
            configured,
            "leads through '..' behind a symbolic link, '"
                + before
                + "'; name the directory without '..'");
      }
      before = before.resolve(name);
    }
    return walked.normalize();
  }

  /** Whether a node has used it, so that its IDENTITY is lost if it is not there. */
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
                + "' is there). If it is a node's, its"
                + " IDENTITY was lost: restore it. Otherwise choose an empty directory");
      }
    }
  }
}
