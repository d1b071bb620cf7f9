package io.pekkoraft.journal.group;

import com.typesafe.config.Config;
import io.pekkoraft.cluster.backup.BackupSchedule;
import io.pekkoraft.cluster.backup.BackupSet;
import io.pekkoraft.cluster.backup.BackupSets;
import io.pekkoraft.cluster.backup.StoredBackup;
import io.pekkoraft.cluster.directory.PartitionNames;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.util.ArrayList;
import java.util.List;

/** Looks for evidence of an earlier journal when this process starts without journal data. */
final class EarlierJournal {

  private EarlierJournal() {}

  /**
   * Returns whether the group is the journal's placement group or one of its partitions, for any
   * partition count.
   */
  static boolean isPart(String journal, String group) {
    return group.equals(journal)
        || PartitionNames.ofGroup(group).whole().equals(journal)
        || group.equals(PartitionNames.placementGroupOf(journal));
  }

  /**
   * Searches the directory of scheduled backups, and returns a description of a backup of the
   * journal. If no backup is found, the result describes an unreadable directory entry that could
   * be a backup. If there is no such entry either, the result is empty. This method blocks.
   */
  static String backup(Config config, String journal) {
    BackupSchedule.Settings schedule = BackupSchedule.Settings.of(config);
    if (schedule.every().isZero()) {
      return "";
    }
    List<String> unreadable = new ArrayList<>();
    try {
      BackupSets sets = BackupSets.in(schedule.directory());
      for (BackupSet set : sets.finished()) {
        if (set.groups().keySet().stream().anyMatch(group -> isPart(journal, group))) {
          return set.directory().toString();
        }
      }
      unreadable.addAll(sets.unreadable().values());
      return StoredBackup.in(schedule.directory(), any -> true, unreadable::add).stream()
          .filter(backup -> isPart(journal, backup.group().group()))
          .findFirst()
          .map(StoredBackup::toString)
          .orElseGet(() -> unreadable.isEmpty() ? "" : possiblyIn(schedule, unreadable.get(0)));
    } catch (NoSuchFileException | NotDirectoryException none) {
      return "";
    } catch (IOException failed) {
      return possiblyIn(schedule, failed.toString());
    }
  }

  private static String possiblyIn(BackupSchedule.Settings schedule, String failure) {
    return "possibly in %s, where not everything can be read (%s)"
        .formatted(schedule.directory(), failure);
  }
}
