package io.pekkoraft.cluster.backup;

import io.pekkoraft.cluster.OperatorException;
import io.pekkoraft.persistence.snapshot.BackupFile;
import io.pekkoraft.persistence.snapshot.FileList;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Selects and verifies single backup files, for a restore that does not use a {@link BackupSet}.
 * All methods block.
 */
final class FileChoice {
  private FileChoice() {}

  static StoredBackup read(Path file) {
    try {
      return new StoredBackup(file, BackupFile.verify(file));
    } catch (IOException damaged) {
      throw OperatorException.refused(String.valueOf(damaged.getMessage()));
    }
  }

  /**
   * Throws if this user lacks the permission to read a file. The file may be intact, so a restore
   * must not skip it and fall back to older data.
   */
  static void requirePermission(Path file) {
    try {
      Files.newInputStream(file).close();
    } catch (AccessDeniedException denied) {
      throw OperatorException.refused(
          file + " cannot be read by this user. Run the command as root, or name another backup");
    } catch (IOException missingOrDamaged) {
      // The caller reports a missing or damaged file when it reads that file.
    }
  }

  /** Returns, for each group, the intact backup with the most entries. */
  static List<StoredBackup> newest(Path directory, Set<String> wanted, Consumer<String> unusable)
      throws IOException {
    try (DirectoryStream<Path> files =
        Files.newDirectoryStream(directory, "*" + StoredBackup.SUFFIX)) {
      files.forEach(FileChoice::requirePermission);
    }
    Map<String, List<StoredBackup>> groups =
        StoredBackup.in(directory, name -> true, unusable).stream()
            .filter(one -> wanted.isEmpty() || wanted.contains(one.group().group()))
            .collect(
                Collectors.groupingBy(
                    one -> one.group().group(), TreeMap::new, Collectors.toList()));
    List<StoredBackup> newest = new ArrayList<>();
    for (List<StoredBackup> ofName : groups.values()) {
      List<StoredBackup> candidates = ofLatestIncarnation(directory, ofName, unusable);
      Optional<StoredBackup> intact = firstIntact(candidates, unusable);
      if (intact.isEmpty() && candidates.size() < ofName.size()) {
        throw OperatorException.refused(
            "no backup of %s in %s is intact. To go back to an earlier epoch, name its file"
                .formatted(candidates.get(0).group(), directory));
      }
      if (intact.isEmpty() && FileList.isList(candidates.get(0).header().contentHash())) {
        throw OperatorException.refused(
            "no backup of %s in %s is intact. Incremental backups need their *.files directories. To restore without this group, name the files of the other groups"
                .formatted(candidates.get(0).group(), directory));
      }
      intact.ifPresent(newest::add);
    }
    return newest;
  }

  private static Optional<StoredBackup> firstIntact(
      List<StoredBackup> backups, Consumer<String> unusable) {
    for (StoredBackup backup : backups) {
      try {
        return Optional.of(read(backup.file()));
      } catch (OperatorException damaged) {
        unusable.accept(damaged.getMessage());
      }
    }
    return Optional.empty();
  }

  /**
   * Returns the backups from the group's latest epoch. A restore, a recovery or a new formation
   * starts a new epoch, here also called an incarnation. An epoch is the latest if it has replaced
   * all other epochs, and all their backups were written no later than its oldest backup. Throws if
   * there is no such epoch.
   *
   * @param ofName all backups that have the same group name, highest log position first
   */
  private static List<StoredBackup> ofLatestIncarnation(
      Path directory, List<StoredBackup> ofName, Consumer<String> unusable) {
    Collection<List<StoredBackup>> incarnations =
        ofName.stream()
            .collect(
                Collectors.groupingBy(StoredBackup::group, LinkedHashMap::new, Collectors.toList()))
            .values();
    for (List<StoredBackup> latest : incarnations) {
      List<List<StoredBackup>> others =
          incarnations.stream().filter(one -> !one.equals(latest)).toList();
      if (others.stream().allMatch(other -> precedes(other, latest))) {
        others.forEach(other ->
            unusable.accept(
                "the backups from before a restore or recovery, of which the most complete is "
                    + other.get(0)));
        return latest;
      }
    }
    throw OperatorException.refused(
        directory
            + " has backups of different groups of one name, for example because an empty group"
            + " was formed after all disks were lost. Name the files that you mean, or move the"
            + " others away. The most complete backup of each group: "
            + incarnations.stream().map(one -> one.get(0)).toList());
  }

  private static boolean precedes(List<StoredBackup> earlier, List<StoredBackup> later) {
    return earlier.get(0).group().isReplacedBy(later.get(0).group())
        && !Collections.max(times(earlier)).isAfter(Collections.min(times(later)));
  }

  static List<Instant> times(List<StoredBackup> backups) {
    return backups.stream().map(one -> one.header().time()).toList();
  }
}
