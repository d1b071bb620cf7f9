package io.pekkoraft.structures;

import io.pekkoraft.log.Printable;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.annotation.InternalApi;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Registers the watches and lock waiters of this process, each with the prefix of the keys that it
 * waits for. A change only wakes them. They then read the state themselves, so they never hold up
 * the state machine. Thread-safe.
 */
@InternalApi
public final class Changes {
  private static final Logger LOG = LoggerFactory.getLogger(Changes.class);

  /** The delimiter that distinguishes lock names from keys. */
  private static final String LOCK = "\0";

  /** Sorts by prefix, so that a change finds its waiters without looking at the others. */
  private record Interest(String prefix, long ticket) implements Comparable<Interest> {
    @Override
    public int compareTo(Interest other) {
      int order = prefix.compareTo(other.prefix);
      return order != 0 ? order : Long.compare(ticket, other.ticket);
    }
  }

  private final NavigableMap<Interest, Runnable> interests = new ConcurrentSkipListMap<>();

  private final AtomicLong tickets = new AtomicLong();
  private volatile long index;
  private volatile long applied;
  private volatile long told;

  public static String lock(String name) {
    return LOCK + name + LOCK;
  }

  /**
   * @param prefix a key prefix, or the result of {@link #lock}
   * @param wake runs on the thread that makes the change, and must return quickly
   * @return an action that removes the registration
   */
  Runnable add(String prefix, Runnable wake) {
    Interest interest = new Interest(prefix, tickets.incrementAndGet());
    interests.put(interest, wake);
    return () -> interests.remove(interest);
  }

  /** Begins to wait for the next change with this prefix. */
  public ChangeWait next(String prefix) {
    ChangeWait wait = new ChangeWait(this);
    Runnable remove = add(prefix, wait::wake);
    var unused = wait.end().whenComplete((end, failure) -> remove.run());
    return wait;
  }

  boolean isAwaited() {
    return !interests.isEmpty();
  }

  List<String> awaitedPrefixes() {
    return interests.keySet().stream().map(Interest::prefix).distinct().toList();
  }

  /**
   * Returns an index through which all entries have woken their waiters, or 0 if the state has been
   * replaced since. So no change up to this index concerns a waiter that still waits, unless it
   * came before that waiter.
   */
  long told() {
    return told;
  }

  /** Returns the log index of the last change. */
  long index() {
    return index;
  }

  /** Returns the index of the last entry applied to the structures, even if it changed nothing. */
  long applied() {
    return applied;
  }

  void applied(long entry) {
    applied = entry;
  }

  /** Wakes the waiters for these names, and returns whether there were any. */
  boolean tell(long changed, Collection<String> touched) {
    index = changed;
    // Waiters are woken in the order of their arrival, so that simulations are deterministic.
    Map<Interest, Runnable> found = new TreeMap<>(Comparator.comparingLong(Interest::ticket));
    touched.forEach(name -> find(name, found));
    found.forEach(Changes::wake);
    told = changed - 1; // an entry may change more, for example when it ends several sessions
    return !found.isEmpty();
  }

  /**
   * Finds the waiters for prefixes of the name. They all sort before it. If a waiter for something
   * else lies between them, the remaining ones sort before the part that it shares with the name.
   */
  private void find(String name, Map<Interest, Runnable> found) {
    Interest before = new Interest(name, Long.MAX_VALUE);
    for (var at = interests.lowerEntry(before); at != null; at = interests.lowerEntry(before)) {
      before = at.getKey();
      int shared = Arrays.mismatch(name.toCharArray(), before.prefix.toCharArray());
      if (shared < 0 || shared == before.prefix.length()) {
        found.put(before, at.getValue());
      } else {
        before = new Interest(name.substring(0, shared), Long.MAX_VALUE);
      }
    }
  }

  void tellAll(long changed) {
    index = changed;
    told = 0;
    wakeAll();
  }

  void wakeAll() {
    interests.forEach(Changes::wake);
  }

  /** Catches a waiter's exception, which must not fail the state machine. */
  private static void wake(Interest interest, Runnable wake) {
    try {
      wake.run();
    } catch (RuntimeException e) {
      LOG.error("a waiter for changes of '{}' has failed", Printable.of(interest.prefix), e);
    }
  }
}
