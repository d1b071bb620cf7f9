package io.pekkoraft.cluster.directory;

import io.pekkoraft.persistence.file.DirectoryStorageProvider;
import io.pekkoraft.persistence.file.Storage;
import io.pekkoraft.persistence.file.StorageProvider;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Deletes a directory with all that is in it. */
public final class DirectoryTree {
  private DirectoryTree() {}

  /**
   * Does nothing if there is no such directory. Nobody may have it open. The caller syncs the
   * parent. Blocks.
   */
  static void delete(StorageProvider provider, Path directory) throws IOException {
    if (provider instanceof DirectoryStorageProvider) {
      deleteLocal(directory);
    } else {
      empty(provider, directory);
    }
  }

  /** A symbolic link is deleted, and what it points to is left alone. */
  public static void deleteLocal(Path path) throws IOException {
    if (Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
      List<Path> children;
      try (Stream<Path> listed = Files.list(path)) {
        children = listed.toList();
      }
      for (Path child : children) {
        deleteLocal(child);
      }
    }
    Files.deleteIfExists(path);
  }

  /** Other providers cannot remove a directory, so only its files go. */
  private static void empty(StorageProvider provider, Path directory) throws IOException {
    try (Storage files = provider.open(directory)) {
      for (String child : provider.directories(directory)) {
        empty(provider, directory.resolve(child));
      }
      for (String file : files.list()) {
        files.delete(file);
      }
      files.syncDirectory();
    }
  }
}
