package io.pekkoraft.cluster.directory;

import io.pekkoraft.persistence.file.PosixSupport;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;

/** Keeps a data directory usable for its node when another user, such as root, writes into it. */
final class FileOwner {
  private FileOwner() {}

  /**
   * Changes the owner and group of all files in a tree to those of a data directory, if that
   * directory exists. Symbolic links are not followed. Blocks.
   */
  static void copy(Path dataDirectory, Path tree) throws IOException {
    if (PosixSupport.isPresent(dataDirectory) && Files.exists(dataDirectory)) {
      give(tree, Files.readAttributes(dataDirectory, PosixFileAttributes.class));
    }
  }

  private static void give(Path file, PosixFileAttributes wanted) throws IOException {
    PosixFileAttributeView view =
        Files.getFileAttributeView(file, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS);
    PosixFileAttributes present = view.readAttributes();
    // Change the owner of a directory's content first, and the owner of the directory last.
    // Otherwise the new owner could swap files in the directory while this method visits them.
    if (present.isDirectory()) {
      try (DirectoryStream<Path> children =
          Files.newDirectoryStream(file, child -> !child.endsWith(LocalDirectory.LOST_AND_FOUND))) {
        for (Path child : children) {
          give(child, wanted);
        }
      }
    }
    if (!present.owner().equals(wanted.owner())) {
      try {
        view.setOwner(wanted.owner());
        view.setGroup(wanted.group());
      } catch (FileSystemException notRoot) {
        // Only root may change a file's owner. If this process is not root, it can write here only
        // through the volume's group permissions. The node's user has the same permissions, so the
        // owner need not change.
      }
    }
  }
}
