package io.pekkoraft.journal.query;

import io.pekkoraft.journal.protocol.Stamps;
import scala.collection.immutable.Map;
import scala.collection.immutable.Map$;

/**
 * The ids and numbers that a stream has delivered in its latest microsecond. Each partition can
 * have an item there, and a {@code TimestampOffset} has to list them all, or they would come again.
 */
final class DeliveredItems {
  private static final Map<String, Object> NONE = Map$.MODULE$.empty();

  private long micros;
  private Map<String, Object> seen = NONE;

  DeliveredItems(QueryStart start) {
    start.seen().forEach((id, number) -> add(start.reached(), id, number));
  }

  /** Returns what was delivered in the microsecond of a stamp. */
  Map<String, Object> at(long stamp) {
    return Stamps.micros(stamp) == micros ? seen : NONE;
  }

  /** Adds an item, and returns all of its microsecond. */
  @SuppressWarnings("unchecked") // Java sees a raw type as the result of Scala's updated
  Map<String, Object> add(long stamp, String persistenceId, long number) {
    seen = at(stamp).updated(persistenceId, number);
    micros = Stamps.micros(stamp);
    return seen;
  }
}
