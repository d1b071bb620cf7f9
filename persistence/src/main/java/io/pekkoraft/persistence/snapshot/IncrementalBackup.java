package io.pekkoraft.persistence.snapshot;

import io.pekkoraft.persistence.file.DirectoryStorage;
import io.pekkoraft.persistence.file.Storage;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A backup whose main file contains only the header and a {@link FileList}. The listed files are in
 * a sibling directory, as hard links to the files of earlier backups where possible. No backup
 * refers to another, so each can be deleted at any time, and no garbage collection is needed.
 */
final class IncrementalBackup {

  private static final String SUFFIX = ".files";

  private IncrementalBackup() {}

  static Path directoryOf(Path backup) {
    return backup.resolveSibling(backup.getFileName() + SUFFIX);
  }

  /** Writes and verifies the listed files. The stream must be positioned just after the list. */
  static void writeFiles(FileList list, InputStream in, Path backup) throws IOException {
    Path parent = Objects.requireNonNull(backup.getParent());
    List<Path> earlier;
    try (Stream<Path> all = Files.list(parent)) {
      earlier =
          all.filter(path -> path.toString().endsWith(SUFFIX))
              .sorted(Comparator.reverseOrder())
              .toList();
    }
    DirectoryStorage.createDirectory(directoryOf(backup));
    try (DirectoryStorage storage = DirectoryStorage.openExistingForRepair(directoryOf(backup))) {
      Set<String> done = new HashSet<>();
      for (ListedFile file : list.files()) {
        if (!done.add(file.hash()) || link(file, earlier, storage)) {
          in.skipNBytes(file.length());
        } else {
          copy(file, in, storage);
        }
      }
      storage.syncDirectory();
    }
  }

  static boolean link(ListedFile file, List<Path> earlier, DirectoryStorage into)
      throws IOException {
    String name = file.storedName();
    for (Path directory : earlier) {
      if (DirectoryStorage.tryLink(into.pathOf(name), directory.resolve(name))) {
        if (file.isReusableIn(into)) {
          return true;
        }
        into.delete(name);
      }
    }
    return false;
  }

  private static void copy(ListedFile file, InputStream in, DirectoryStorage into)
      throws IOException {
    try (OutputStream copy = BackupOutput.create(into.pathOf(file.storedName()))) {
      file.copy(in, copy);
    }
    if (!file.isIn(into, file.storedName())) {
      throw new SnapshotDamagedException(
          "the copy of " + file.name() + " in " + into.describe() + " is cut off or damaged");
    }
  }

  /** Opens the list and its files as one stream. */
  static InputStream open(FileList list, Path backup) throws IOException {
    Path directory = directoryOf(backup.toRealPath());
    if (!Files.isDirectory(directory)) {
      throw new SnapshotDamagedException(
          "%s has only a list of files. If it is an incremental backup, put its directory %s beside it. Otherwise it is cut off"
              .formatted(backup, directory.getFileName()));
    }
    Storage storage = DirectoryStorage.openExisting(directory);
    return new FileListInput(list, storage, damaged -> {}, storage::close);
  }

  /** Deletes the directory of a backup, unless the backup's main file still exists. */
  static void deleteOrphanedFiles(Path backup) throws IOException {
    Path directory = directoryOf(backup);
    if (Files.notExists(backup) && Files.isDirectory(directory, LinkOption.NOFOLLOW_LINKS)) {
      // Make the deletion of the main file durable first. Otherwise a power loss could bring that
      // file back without the files that it lists.
      DirectoryStorage.sync(Objects.requireNonNull(directory.toAbsolutePath().getParent()));
      try (DirectoryStream<Path> files =
          Files.newDirectoryStream(directory, ListedFile.PREFIX + "*")) {
        for (Path file : files) {
          Files.deleteIfExists(file);
        }
      }
      Files.deleteIfExists(directory);
    }
  }
}
