package io.pekkoraft.persistence.wal.index;

import io.pekkoraft.persistence.wal.format.FileWindow;
import io.pekkoraft.persistence.wal.format.RecordFormat;
import io.pekkoraft.persistence.wal.format.SegmentFormat;
import io.pekkoraft.persistence.wal.format.WalDamagedException;
import java.io.IOException;

/**
 * Reads the record at a location that the {@link WalIndex} has returned. It verifies that the
 * record is intact and has the expected persistence id and sequence number.
 */
public final class RecordReader {
  private RecordReader() {}

  /** Loads and verifies the record, and returns its index in the window's buffer. */
  public static int load(FileWindow window, String persistenceId, RecordLocation location)
      throws IOException {
    int at = window.load(location.offset(), location.length());
    if (at < 0) {
      throw damaged(location, "the file ends within a record");
    }
    byte[] bytes = window.bytes();
    String defect = RecordFormat.defect(bytes, at, at + location.length());
    if (defect != null) {
      throw damaged(location, defect);
    }
    if (RecordFormat.type(bytes, at) > RecordFormat.COPIED_EVENT
        || RecordFormat.sequenceNr(bytes, at) != location.sequenceNr()
        || !RecordFormat.persistenceId(bytes, at).equals(persistenceId)) {
      throw damaged(
          location, "event " + location.sequenceNr() + " of [" + persistenceId + "] is not here");
    }
    return at;
  }

  private static WalDamagedException damaged(RecordLocation location, String reason) {
    return new WalDamagedException(
        SegmentFormat.fileName(location.segment()), location.offset(), reason);
  }
}
