package io.pekkoraft.journal.query;

import io.pekkoraft.journal.protocol.Stamps;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.pekko.persistence.query.EventEnvelope;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.Sequence;
import org.apache.pekko.persistence.query.TimestampOffset;
import scala.jdk.javaapi.CollectionConverters;

/** Makes the offsets that a reader may have stored with a release that gave out timestamps. */
final class TimestampOffsets {
  private TimestampOffsets() {}

  /** Returns the offset after these events. It lists those of their last microsecond as seen. */
  static Offset after(List<EventEnvelope> delivered) {
    Instant time = timeOf(delivered.get(delivered.size() - 1).offset());
    Map<String, Object> seen = new HashMap<>();
    delivered.stream()
        .filter(event -> timeOf(event.offset()).equals(time))
        .forEach(event -> seen.put(event.persistenceId(), event.sequenceNr()));
    return new TimestampOffset(
        time, time, scala.collection.immutable.Map.from(CollectionConverters.asScala(seen)));
  }

  static Instant timeOf(Offset sequence) {
    return Stamps.timeOf(((Sequence) sequence).value());
  }
}
