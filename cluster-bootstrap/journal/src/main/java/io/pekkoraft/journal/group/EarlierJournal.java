package io.pekkoraft.journal.group;

import com.typesafe.config.Config;
import io.pekkoraft.cluster.backup.BackupSchedule;
import io.pekkoraft.cluster.backup.StoredBackup;
import io.pekkoraft.cluster.directory.PartitionNames;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds the evidence that a journal has existed, in a process that has none of its data. */
final class EarlierJournal {
  private static final Logger LOG = LoggerFactory.getLogger(EarlierJournal.class);

  private EarlierJournal() {}

  /** Whether the group is a partition of the journal, of any number of them, or places those. */
  static boolean isPart(String journal, String group) {
    return group.equals(journal)
        || PartitionNames.ofGroup(group).whole().equals(journal)
        || group.equals(PartitionNames.placementGroupOf(journal));
  }

  /** Names one of the journal's backups in the directory of the schedule; empty if none. Blocks. */
  static String backup(Config config, String journal) {
    BackupSchedule.Settings schedule = BackupSchedule.Settings.of(config);
    if (schedule.every().isZero()) {
      return "";
    }
    try {
      return StoredBackup.in(schedule.directory(), any -> true, why -> LOG.debug("{}", why))
          .stream()
          .filter(backup -> isPart(journal, backup.group().group()))
          .findFirst()
          .map(StoredBackup::toString)
          .orElse("");
    } catch (IOException unreadable) {
      LOG.debug("no backups can be read: {}", unreadable.toString()); // the schedule reports that
      return "";
    }
  }
}
