package io.pekkoraft.coordination;

import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Asks the processes that host singletons to hand some over, until the singletons are spread
 * evenly. It moves one singleton at a time, because each move stops a running instance.
 */
final class Rebalancing {
  private record Asked(long token, long sinceNanos) {}

  private final long afterNanos;
  private final Map<String, Asked> asked = new HashMap<>();
  private @Nullable Long unevenSinceNanos;

  /**
   * @param afterNanos how long singletons may be spread unevenly before one is moved
   */
  Rebalancing(long afterNanos) {
    this.afterNanos = afterNanos;
  }

  void clear() {
    asked.clear();
    unevenSinceNanos = null;
  }

  /** Returns true if the entry's holder has been asked to hand its singleton over. */
  boolean isAsked(TableEntry entry) {
    Asked move = asked.get(entry.name());
    return move != null && move.token() == entry.token();
  }

  /** Requests the next handover if the imbalance has lasted long enough. */
  void consider(TableView view, NameDistribution spread, Decisions decisions, long nowNanos) {
    asked
        .entrySet()
        .removeIf(move -> {
          TableEntry entry = view.entry(move.getKey());
          return entry == null || entry.token() != move.getValue().token();
        });
    TableEntry entry =
        spread.nextToMove(
            view, held -> !asked.containsKey(held.name()) && !decisions.isDeciding(held.name()));
    if (entry == null) {
      unevenSinceNanos = null;
      return;
    }
    if (unevenSinceNanos == null) {
      unevenSinceNanos = nowNanos;
    }
    boolean lasted = nowNanos - unevenSinceNanos >= afterNanos;
    boolean moving = false;
    for (Asked move : asked.values()) {
      moving |= nowNanos - move.sinceNanos() < afterNanos;
    }
    if (lasted && !moving) {
      asked.put(entry.name(), new Asked(entry.token(), nowNanos));
    }
  }
}
