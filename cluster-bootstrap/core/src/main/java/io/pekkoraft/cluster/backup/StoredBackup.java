package io.pekkoraft.cluster.backup;

import io.pekkoraft.log.GroupIdentity;
import io.pekkoraft.persistence.snapshot.BackupFile;
import io.pekkoraft.persistence.snapshot.BackupHeader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** A backup file and its header. */
public record StoredBackup(Path file, BackupHeader header) {
  /** The file name extension of backups. */
  public static final String SUFFIX = ".backup";

  /** The format of the timestamp in the name of a backup file or of a {@link BackupSet}. */
  static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss'Z'").withZone(ZoneOffset.UTC);

  /**
   * Orders backups by the log position of their last entry, highest first. This order is meaningful
   * only within one epoch of a group. The time of a backup only breaks ties, because clocks can be
   * wrong, and a later backup may come from a member that was lagging.
   */
  private static final Comparator<StoredBackup> FULLEST_FIRST =
      Comparator.comparing((StoredBackup one) -> one.header.last())
          .thenComparing(one -> one.header.time())
          .thenComparing(StoredBackup::file)
          .reversed();

  /**
   * Reads the headers of the backups in a directory. Blocks.
   *
   * @param names selects the files to read
   * @param unusable receives the reason for each file that is skipped
   * @return the backups, highest log position first
   */
  public static List<StoredBackup> in(
      Path directory, Predicate<String> names, Consumer<String> unusable) throws IOException {
    List<StoredBackup> all = new ArrayList<>();
    try (Stream<Path> files = Files.list(directory)) {
      for (Path file : files.sorted().toList()) {
        String name = String.valueOf(file.getFileName());
        if (!name.endsWith(SUFFIX) || !names.test(name)) {
          continue;
        }
        try {
          all.add(new StoredBackup(file, BackupFile.header(file)));
        } catch (IOException damaged) {
          unusable.accept(
              Files.isDirectory(file)
                  ? file + " is a directory"
                  : String.valueOf(damaged.getMessage()));
        }
      }
    }
    all.sort(FULLEST_FIRST);
    return all;
  }

  public GroupIdentity group() {
    return header.group();
  }

  /** Names the file and says what it holds, so that a person can choose among several. */
  @Override
  public String toString() {
    return "%s (%s of %s, entries to %d)"
        .formatted(file, group(), header.when(), header.last().index());
  }
}
