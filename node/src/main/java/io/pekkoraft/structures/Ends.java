package io.pekkoraft.structures;

import io.pekkoraft.layout.Limits;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Tracks what expires, after a time to live or with its session, in an order that is the same on
 * all members.
 */
final class Ends<T extends Comparable<T>> {
  /** Log time that never comes. */
  static final long NEVER = Long.MAX_VALUE;

  /** The latest log time that can be written: 146 years. */
  private static final long LATEST = Limits.COUNTER_LIMIT - 1;

  private final NavigableMap<Long, NavigableSet<T>> byTime = new TreeMap<>();
  private final NavigableMap<Long, NavigableSet<T>> bySession = new TreeMap<>();

  /**
   * @param session 0 if it belongs to none
   * @param endNanos {@link #NEVER} if it has no time to live
   */
  void add(T what, long session, long endNanos) {
    if (endNanos != NEVER) {
      byTime.computeIfAbsent(endNanos, any -> new TreeSet<>()).add(what);
    }
    if (session != 0) {
      bySession.computeIfAbsent(session, any -> new TreeSet<>()).add(what);
    }
  }

  /** As it was added. */
  void remove(T what, long session, long endNanos) {
    remove(byTime, endNanos, what);
    remove(bySession, session, what);
  }

  private static <T> void remove(NavigableMap<Long, NavigableSet<T>> from, long key, T what) {
    NavigableSet<T> several = from.get(key);
    if (several != null && several.remove(what) && several.isEmpty()) {
      from.remove(key);
    }
  }

  /** When the next thing ends. */
  long next() {
    return byTime.isEmpty() ? NEVER : byTime.firstKey();
  }

  /** What has ended by then, the earliest first. */
  List<T> until(long nowNanos) {
    return byTime.headMap(nowNanos, true).values().stream().flatMap(NavigableSet::stream).toList();
  }

  List<T> of(long session) {
    return List.copyOf(bySession.getOrDefault(session, new TreeSet<>()));
  }

  /** The end of a time to live, where 0 means none. A snapshot can hold every end. */
  static long after(long nowNanos, long timeToLiveNanos) {
    return timeToLiveNanos == 0 ? NEVER : Math.min(nowNanos + timeToLiveNanos, LATEST);
  }
}
