package io.pekkoraft.structures;

import io.pekkoraft.layout.Limits;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Indexes keys, or claims on locks, by expiry time and by session. Times are <em>log times</em>,
 * which come from the replicated log and not from a local clock. The iteration order is the same on
 * all members.
 */
final class ExpiryIndex<T extends Comparable<T>> {
  /** A log time that is never reached. */
  static final long NEVER = Long.MAX_VALUE;

  /** The latest log time that a snapshot can store, which is about 146 years. */
  private static final long LATEST = Limits.COUNTER_LIMIT - 1;

  private final NavigableMap<Long, NavigableSet<T>> byTime = new TreeMap<>();
  private final NavigableMap<Long, NavigableSet<T>> bySession = new TreeMap<>();

  /**
   * @param session 0 if the item belongs to no session
   * @param endNanos {@link #NEVER} if the item has no time to live
   */
  void add(T item, long session, long endNanos) {
    if (endNanos != NEVER) {
      byTime.computeIfAbsent(endNanos, any -> new TreeSet<>()).add(item);
    }
    if (session != 0) {
      bySession.computeIfAbsent(session, any -> new TreeSet<>()).add(item);
    }
  }

  /** The arguments must equal those passed to {@link #add}. */
  void remove(T item, long session, long endNanos) {
    remove(byTime, endNanos, item);
    remove(bySession, session, item);
  }

  private static <T> void remove(NavigableMap<Long, NavigableSet<T>> from, long key, T item) {
    NavigableSet<T> several = from.get(key);
    if (several != null && several.remove(item) && several.isEmpty()) {
      from.remove(key);
    }
  }

  /** Returns the earliest expiry time, or {@link #NEVER}. */
  long next() {
    return byTime.isEmpty() ? NEVER : byTime.firstKey();
  }

  /** Returns the items that have expired by the given time, earliest first. */
  List<T> until(long nowNanos) {
    return byTime.headMap(nowNanos, true).values().stream().flatMap(NavigableSet::stream).toList();
  }

  List<T> of(long session) {
    return List.copyOf(bySession.getOrDefault(session, new TreeSet<>()));
  }

  /**
   * Returns the expiry time, capped so that a snapshot can store it. A time to live of 0 means no
   * expiry.
   */
  static long after(long nowNanos, long timeToLiveNanos) {
    return timeToLiveNanos == 0 ? NEVER : Math.min(nowNanos + timeToLiveNanos, LATEST);
  }
}
