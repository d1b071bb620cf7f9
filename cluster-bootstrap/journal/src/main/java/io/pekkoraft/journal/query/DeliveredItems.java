package io.pekkoraft.journal.query;

import io.pekkoraft.journal.protocol.Stamps;
import scala.collection.immutable.Map;
import scala.collection.immutable.Map$;

/**
 * Remembers the id and sequence number of each item (an event or a state change) that has the
 * latest timestamp that a query has delivered. There can be several such items, because different
 * partitions can each store an item in the same microsecond. A {@code TimestampOffset} must list
 * them all, or a resumed query would deliver them again.
 */
final class DeliveredItems {
  private static final Map<String, Object> NONE = Map$.MODULE$.empty();

  private long micros;
  private Map<String, Object> seen = NONE;

  DeliveredItems(QueryStart start) {
    start.seen().forEach((id, number) -> add(start.reached(), id, number));
  }

  /** Returns the delivered items in the same microsecond as the given {@linkplain Stamps stamp}. */
  Map<String, Object> at(long stamp) {
    return Stamps.micros(stamp) == micros ? seen : NONE;
  }

  /** Adds an item, and returns all delivered items in the same microsecond. */
  @SuppressWarnings("unchecked") // Scala's Map.updated returns a raw type in Java
  Map<String, Object> add(long stamp, String persistenceId, long number) {
    seen = at(stamp).updated(persistenceId, number);
    micros = Stamps.micros(stamp);
    return seen;
  }
}
