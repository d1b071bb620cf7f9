package io.pekkoraft.server.demo;

import io.pekkoraft.persistence.file.DirectoryInUseException;
import io.pekkoraft.persistence.file.DirectoryStorage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * Finds and wipes the nodes' data directories: the subdirectories of the cluster's directory that
 * contain an IDENTITY file.
 */
final class DataFiles {
  private DataFiles() {}

  /** Returns whether any node has a data directory. */
  static boolean exist(Path data) throws IOException {
    return !nodes(data).isEmpty();
  }

  /** Returns the data directories that a process has locked. */
  static List<Path> inUse(Path data) throws IOException {
    List<Path> used = new ArrayList<>();
    for (Path node : nodes(data)) {
      List<DirectoryStorage> locked = new ArrayList<>();
      try {
        lock(node, locked);
      } catch (DirectoryInUseException inUse) {
        used.add(node);
      } finally {
        close(locked);
      }
    }
    return used;
  }

  /**
   * Wipes every node's directory in {@code data}, and nothing else.
   *
   * @throws DirectoryInUseException if any directory is in use, in which case nothing is deleted
   */
  static void wipe(Path data) throws IOException {
    List<DirectoryStorage> locked = new ArrayList<>();
    try {
      List<Path> nodes = nodes(data);
      for (Path node : nodes) {
        lock(node, locked);
      }
      for (Path node : nodes) {
        for (Path file : all(node)) {
          Files.delete(file);
        }
      }
    } finally {
      close(locked);
    }
  }

  private static void close(List<DirectoryStorage> locked) throws IOException {
    for (DirectoryStorage directory : locked) {
      directory.close();
    }
  }

  /**
   * Locks a directory and its subdirectories, because another tool may have locked a subdirectory
   * without locking its parent.
   */
  private static void lock(Path node, List<DirectoryStorage> locked) throws IOException {
    for (Path file : all(node)) {
      if (Files.isDirectory(file, LinkOption.NOFOLLOW_LINKS)) {
        locked.add(DirectoryStorage.openExistingForRepair(file));
      }
    }
  }

  private static List<Path> nodes(Path data) throws IOException {
    if (!Files.isDirectory(data)) {
      return List.of();
    }
    try (Stream<Path> entries = Files.list(data)) {
      return entries
          .filter(entry -> Files.isDirectory(entry, LinkOption.NOFOLLOW_LINKS))
          .filter(
              entry -> Files.isRegularFile(entry.resolve("IDENTITY"), LinkOption.NOFOLLOW_LINKS))
          .sorted()
          .toList();
    }
  }

  /** Lists a directory tree, with each directory after its contents. */
  private static List<Path> all(Path node) throws IOException {
    try (Stream<Path> files = Files.walk(node)) {
      return files.sorted(Comparator.reverseOrder()).toList();
    }
  }
}
