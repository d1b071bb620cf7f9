package io.pekkoraft.persistence.file;

import java.nio.file.FileSystem;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.annotation.InternalApi;

/**
 * Rejects Windows file systems, except in development. They lack the POSIX permissions that protect
 * an application's data from other users, and Java cannot flush their directories.
 */
@InternalApi
public final class PosixSupport {
  private static final Set<FileSystem> WAIVED = ConcurrentHashMap.newKeySet();

  private PosixSupport() {}

  public static boolean isPresent(Path path) {
    return path.getFileSystem().supportedFileAttributeViews().contains("posix");
  }

  /**
   * Allows this JVM to use the given file system, even if it supports neither POSIX permissions nor
   * directory flushes.
   */
  public static void waive(FileSystem files) {
    WAIVED.add(files);
  }

  /**
   * @throws FileSystemException if the path's file system lacks POSIX permissions, unless {@link
   *     #waive} was called for it
   */
  public static void require(Path path) throws FileSystemException {
    if (!isPresent(path) && !WAIVED.contains(path.getFileSystem())) {
      throw new FileSystemException(
          path.toString(),
          null,
          "pekko-raft stores data only on file systems with POSIX permissions, those of Linux and"
              + " macOS, and not on Windows. For development, include pekko-raft-dev.conf");
    }
  }

  /** Returns the attributes that create the path with permissions such as {@code rw-------}. */
  public static FileAttribute<?>[] attributes(Path path, String permissions)
      throws FileSystemException {
    require(path);
    return isPresent(path)
        ? new FileAttribute<?>[] {
          PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions))
        }
        : new FileAttribute<?>[0];
  }
}
