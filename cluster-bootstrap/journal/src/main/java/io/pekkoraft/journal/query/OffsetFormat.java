package io.pekkoraft.journal.query;

import io.pekkoraft.journal.protocol.Stamps;
import java.time.Instant;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.TimestampOffset;
import scala.collection.immutable.Map;

/**
 * Converts the journal's positions ({@link Stamps}) to Pekko's offsets. {@link QueryStart} converts
 * offsets back to stamps.
 *
 * <p>Timestamp offsets are deprecated. When it gets such offsets, the offset store of Pekko's R2DBC
 * plug-in expects the query to backtrack and deliver events again. This journal does not backtrack,
 * because other readers expect each event once.
 */
enum OffsetFormat {
  SEQUENCE,
  TIMESTAMP;

  /** Returns the offset from which a query continues after the item with this stamp. */
  Offset after(long stamp, Map<String, Object> seen) {
    if (this == SEQUENCE) {
      return Offset.sequence(Stamps.offsetOf(stamp));
    }
    Instant time = timeOf(stamp);
    return new TimestampOffset(time, time, seen);
  }

  /** Returns the offset from which a query delivers the item with this stamp again. */
  Offset before(long stamp, Map<String, Object> seen) {
    return this == SEQUENCE ? Offset.sequence(Stamps.offsetOf(stamp) - 1) : after(stamp, seen);
  }

  static Instant timeOf(long stamp) {
    long micros = Stamps.micros(stamp);
    return Instant.ofEpochSecond(micros / 1_000_000, micros % 1_000_000 * 1000);
  }
}
