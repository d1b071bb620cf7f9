package io.pekkoraft.journal.query;

import io.pekkoraft.journal.protocol.Stamps;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.Sequence;
import org.apache.pekko.persistence.query.TimestampOffset;

/**
 * The start offset of a query, converted to the journal's positions ({@link Stamps}).
 *
 * @param after the query reads the stamps above this one
 * @param reached a stamp that the journal must have reached for the offset to be valid
 * @param seen the ids and sequence numbers of the items that were already delivered. It lists only
 *     the items in the first microsecond that the query reads
 */
record QueryStart(long after, long reached, Map<String, Long> seen) {
  static final QueryStart BEGINNING = new QueryStart(0, 0, Map.of());

  private static final Instant LATEST = Stamps.timeOf(Long.MAX_VALUE);

  /**
   * Reads an offset. The journal gives out only sequences. A timestamp is a time of day that the
   * caller has chosen, or an offset that a reader has stored with an earlier release.
   *
   * @throws IllegalArgumentException if the journal never gives out such an offset
   */
  static QueryStart of(Offset offset) {
    Objects.requireNonNull(offset, "the offset is null; use Offset.noOffset() for the beginning");
    if (offset.equals(Offset.noOffset())) {
      return BEGINNING;
    }
    if (offset instanceof Sequence sequence && sequence.value() >= 0) {
      long stamp = Stamps.passedBy(sequence.value());
      return new QueryStart(stamp, stamp, Map.of());
    }
    if (offset instanceof TimestampOffset timestamp && !timestamp.timestamp().isAfter(LATEST)) {
      return at(timestamp);
    }
    throw new IllegalArgumentException(
        "the journal cannot continue from %s. Pass Offset.noOffset(), or the offset of an envelope"
                .formatted(offset)
            + " that it has delivered");
  }

  private static QueryStart at(TimestampOffset offset) {
    Instant time = offset.timestamp();
    if (!time.isAfter(Instant.EPOCH)) {
      return BEGINNING;
    }
    long first = Stamps.of(time.getEpochSecond() * 1_000_000 + time.getNano() / 1000, 0);
    Map<String, Long> seen = offset.getSeen();
    // If the offset lists no seen ids, the caller has built it from a point in time instead of
    // taking it from an envelope. Such an offset is allowed to lie after the latest event.
    return new QueryStart(Math.max(0, first - 1), seen.isEmpty() ? 0 : first, seen);
  }

  boolean wasDelivered(long stamp, String persistenceId, long number) {
    Long delivered = seen.get(persistenceId);
    return delivered != null
        && number <= delivered
        && Stamps.micros(stamp) == Stamps.micros(reached);
  }
}
