package io.pekkoraft.cluster.directory;

import io.pekkoraft.log.GroupIdentity;
import io.pekkoraft.log.JournalEvent.Founded;
import io.pekkoraft.log.JournalEvent.LogBatch;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.log.LogPosition;
import io.pekkoraft.log.SnapshotDescriptor;
import io.pekkoraft.persistence.JournalSerializer;
import io.pekkoraft.persistence.JournalSettings;
import io.pekkoraft.persistence.file.Storage;
import io.pekkoraft.persistence.wal.inspection.LogInspection;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * What a restore or a recovery has made of a group.
 *
 * @param epoch the epoch of the new group, or 0 if it is unknown
 * @param taken the last entry that the new group has taken over from the old one
 */
public record RestoredLog(long epoch, LogPosition taken) {
  static final RestoredLog UNKNOWN = new RestoredLog(0, LogPosition.ZERO);

  /**
   * Reads the groups in a write-ahead log that is not in use. Blocks.
   *
   * @return the groups by name; empty if a member has added to what the tool wrote
   */
  static Optional<Map<String, RestoredLog>> allIn(Storage journal) throws IOException {
    LogInspection log = LogInspection.of(journal);
    JournalSerializer serializer = new JournalSerializer();
    Map<String, RestoredLog> groups = new TreeMap<>();
    for (LogInspection.PersistenceId id : log.verify().ids()) {
      if (!JournalSettings.isPersistenceId(id.id())) {
        continue;
      }
      Reader reader = new Reader();
      log.replay(
          id.id(),
          0,
          event -> {
            if (event.serializerId() == serializer.identifier()) {
              reader.add(serializer.fromBinary(event.payload(), event.manifest()));
            }
          });
      // The tool ends each log with the only entry that the new group's first term ever has.
      if (reader.epoch == 0
          || reader.last.term() == 0
          || reader.last.term() % GroupIdentity.TERMS != 0) {
        return Optional.empty();
      }
      groups.put(JournalSettings.groupOf(id.id()), new RestoredLog(reader.epoch, reader.previous));
    }
    return Optional.of(groups);
  }

  private static final class Reader {
    long epoch;
    LogPosition previous = LogPosition.ZERO;
    LogPosition last = LogPosition.ZERO;

    void add(Object event) {
      if (event instanceof Founded founded) {
        epoch = founded.group().incarnation();
      } else if (event instanceof LogBatch batch) {
        SnapshotDescriptor snapshot = batch.snapshot();
        if (snapshot != null && snapshot.index() > last.index()) {
          last = snapshot.position();
        }
        for (LogEntry entry : batch.entries()) {
          previous = last;
          last = entry.position();
        }
      }
    }
  }
}
