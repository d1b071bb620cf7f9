package io.pekkoraft.journal.store;

import io.pekkoraft.persistence.file.DirectoryStorage;
import io.pekkoraft.persistence.file.Storage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sets the files of a closed store aside, by giving their names the prefix {@code damaged-N-}. */
public final class DamagedFiles {
  private static final Logger LOG = LoggerFactory.getLogger(DamagedFiles.class);

  /**
   * How many times a store is replaced automatically. Repeated damage needs an operator's
   * attention.
   */
  private static final int MAX_COPIES = 3;

  private DamagedFiles() {}

  /** Sets aside a store on a real disk. */
  public static void setAside(Path directory) throws IOException {
    try (Storage files = DirectoryStorage.open(directory);
        Stream<Path> all = Files.list(directory)) {
      setAside(files, all.map(path -> String.valueOf(path.getFileName())).toList());
    }
  }

  /** Sets aside a store, given the names of its files and subdirectories. */
  public static void setAside(Storage directory, List<String> names) throws IOException {
    String prefix = freePrefix(directory, names);
    for (String name : names) {
      if (name.matches("format|state|commit-\\d+")) {
        directory.rename(name, prefix + name);
      }
    }
    directory.syncDirectory();
    LOG.warn(
        "The journal's store in {} was damaged, and is replaced by a snapshot. Check the disk, and"
            + " delete {}* in that directory.",
        directory.describe(),
        prefix);
  }

  private static String freePrefix(Storage directory, List<String> names) throws IOException {
    for (int number = 1; number <= MAX_COPIES; number++) {
      String prefix = "damaged-" + number + "-";
      if (names.stream().noneMatch(name -> name.startsWith(prefix))) {
        return prefix;
      }
    }
    throw new IOException(
        ("The journal's store in %s is damaged, and was replaced %d times before. Check the disk,"
                + " delete damaged-* in that directory, and restart.")
            .formatted(directory.describe(), MAX_COPIES));
  }
}
