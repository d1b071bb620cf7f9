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

/** The node whose log of a group it is, as the persistence id says. */
public record LogOwner(String cluster, String node) {

  /**
   * @param persistenceId one that {@link JournalSettings#isPersistenceId} accepts
   */
  public static LogOwner of(String persistenceId) {
    String[] names = persistenceId.split("[|#]", -1);
    return new LogOwner(names[1], names[3]);
  }

  /**
   * All that a write-ahead log names, also a damaged one. Reads all of it, and changes nothing.
   *
   * @throws UnsupportedWalVersionException if a newer version wrote it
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
