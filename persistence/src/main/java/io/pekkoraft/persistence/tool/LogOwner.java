package io.pekkoraft.persistence.tool;

import io.pekkoraft.persistence.JournalSettings;
import io.pekkoraft.persistence.file.Storage;
import io.pekkoraft.persistence.wal.format.UnsupportedWalVersionException;
import io.pekkoraft.persistence.wal.format.WalException;
import io.pekkoraft.persistence.wal.inspection.LogInspection;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** The cluster and node that own a member's log, parsed from its persistence id. */
public record LogOwner(String cluster, String node) {

  /**
   * @param persistenceId an id that {@link JournalSettings#isPersistenceId} accepts
   */
  public static LogOwner of(String persistenceId) {
    String[] names = persistenceId.split("[|#]", -1);
    return new LogOwner(names[1], names[3]);
  }

  /**
   * Returns all owners that occur in a write-ahead log, even if the log is damaged. Reads the whole
   * log without changing it.
   *
   * @throws UnsupportedWalVersionException if the log has a newer format
   */
  public static List<LogOwner> allIn(Storage journal) throws IOException {
    Set<String> ids = new TreeSet<>();
    LogInspection.of(journal)
        .visit(
            new LogInspection.Visitor() {
              @Override
              public void batch(LogInspection.Batch batch) {}

              @Override
              public void record(LogInspection.Entry entry) {
                ids.add(entry.persistenceId());
              }

              @Override
              public void unreadable(WalException problem) {
                if (problem instanceof UnsupportedWalVersionException) {
                  throw problem;
                }
              }
            });
    return ids.stream()
        .filter(JournalSettings::isPersistenceId)
        .map(LogOwner::of)
        .distinct()
        .toList();
  }
}
