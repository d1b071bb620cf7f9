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

/** Deletes directories recursively. */
public final class DirectoryTree {
  private DirectoryTree() {}

  /**
   * Deletes a directory if it exists. The directory must not be open, and the caller must sync its
   * parent. Blocks.
   */
  static void delete(StorageProvider provider, Path directory) throws IOException {
    if (provider instanceof DirectoryStorageProvider) {
      deleteLocal(directory);
    } else {
      empty(provider, directory);
    }
  }

  /** Deletes a tree on the local file system, without following symbolic links. */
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

  /**
   * Deletes the files of a tree and leaves its directories, because only the storage provider for
   * the local file system can remove directories.
   */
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
