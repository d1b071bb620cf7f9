package io.pekkoraft.testkit.fullstack.storage;

import io.pekkoraft.log.JournalEvent;
import io.pekkoraft.log.SnapshotDescriptor;
import io.pekkoraft.persistence.JournalSerializer;
import io.pekkoraft.persistence.StoredSnapshot;
import io.pekkoraft.persistence.file.Storage;
import io.pekkoraft.persistence.snapshot.SnapshotInspection;
import io.pekkoraft.persistence.wal.format.WalDamagedException;
import io.pekkoraft.persistence.wal.format.WalException;
import io.pekkoraft.persistence.wal.inspection.LogInspection;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A member's data in the write-ahead log and the snapshot store. The events are sorted by sequence
 * number. Their order on disk can be different, because the write-ahead log sometimes copies old
 * events to its end.
 *
 * @param snapshot the snapshot from which recovery starts, or null
 * @param replaced the sequence number of that snapshot, or 0 if there is none
 * @param events the events after the snapshot
 */
public record DurableEvents(
    @Nullable SnapshotDescriptor snapshot, long replaced, NavigableMap<Long, JournalEvent> events) {
  private static final JournalSerializer SERIALIZER = new JournalSerializer();

  /** Reads the events from undamaged files. */
  static DurableEvents read(Storage journal, Storage descriptors) {
    try {
      Events events = new Events();
      LogInspection log = LogInspection.of(journal);
      if (log.isLog()) {
        log.visit(events);
      }
      return behindNewest(descriptors, events.bySequenceNr);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Reads the events from damaged files, including the events that follow the damaged place.
   *
   * @return null if nothing can be read
   */
  public static @Nullable DurableEvents salvage(
      Storage journal, Storage descriptors, String persistenceId) {
    try {
      Events events = new Events();
      LogInspection log = LogInspection.of(journal);
      if (isRead(log)) {
        log.replay(persistenceId, 0, events::record);
      }
      return behindNewest(descriptors, events.bySequenceNr);
    } catch (WalException unreadable) {
      return null;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Verifies the log, and salvages it if it is damaged. Returns false if there is no log yet. */
  private static boolean isRead(LogInspection log) throws IOException {
    try {
      return log.isLog() && !log.verify().segments().isEmpty();
    } catch (WalDamagedException damage) {
      log.salvage(damage);
      return true;
    }
  }

  private static DurableEvents behindNewest(
      Storage descriptors, NavigableMap<Long, JournalEvent> events) throws IOException {
    SnapshotInspection.Snapshot newest = null;
    for (SnapshotInspection.Snapshot stored : SnapshotInspection.inspect(descriptors)) {
      if (stored.defect() == null
          && (newest == null || stored.sequenceNr() >= newest.sequenceNr())) {
        newest = stored;
      }
    }
    if (newest == null) {
      return new DurableEvents(null, 0, events);
    }
    SnapshotDescriptor snapshot =
        SERIALIZER.fromBinary(newest.bytes(), newest.manifest()) instanceof StoredSnapshot it
            ? it.snapshot()
            : null;
    return new DurableEvents(
        snapshot, newest.sequenceNr(), events.tailMap(newest.sequenceNr(), false));
  }

  private static final class Events implements LogInspection.Visitor {
    private final NavigableMap<Long, JournalEvent> bySequenceNr = new TreeMap<>();

    @Override
    public void batch(LogInspection.Batch batch) {}

    @Override
    public void record(LogInspection.Entry entry) {
      boolean ours = entry.payload().length > 0 && entry.serializerId() == SERIALIZER.identifier();
      if (ours
          && SERIALIZER.fromBinary(entry.payload(), entry.manifest()) instanceof JournalEvent it) {
        bySequenceNr.put(entry.sequenceNr(), it);
      }
    }

    @Override
    public void unreadable(WalException problem) {}
  }

  private long lastSequenceNr() {
    return events.isEmpty() ? replaced : events.lastKey();
  }

  /**
   * Returns whether no event of {@code before} was lost. That is the case if the sequence numbers
   * of these events have no gap, and the last one is at least as high as the last one in {@code
   * before}.
   */
  public boolean comprises(DurableEvents before) {
    return events.size() == lastSequenceNr() - replaced
        && lastSequenceNr() >= before.lastSequenceNr();
  }
}
