package io.pekkoraft.structures;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.annotation.InternalApi;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The watches and lock waiters of this process, by the keys that they wait for. A change only wakes
 * them, and they read the state themselves, so they never hold up the state machine. Thread-safe.
 */
@InternalApi
public final class Changes {
  private static final Logger LOG = LoggerFactory.getLogger(Changes.class);

  /** Around the name of a lock. */
  private static final String LOCK = "\0";

  private record Interest(String prefix, Runnable wake) {}

  /** In the order in which they came, so that a simulation does the same each time. */
  private final Map<Long, Interest> interests = new ConcurrentSkipListMap<>();

  private final AtomicLong tickets = new AtomicLong();
  private volatile long index;
  private volatile long applied;

  public static String lock(String name) {
    return LOCK + name + LOCK;
  }

  /**
   * @param prefix of keys, or a {@link #lock}
   * @param wake called by the thread that makes the change: must be quick
   * @return ends it
   */
  Runnable add(String prefix, Runnable wake) {
    long ticket = tickets.incrementAndGet();
    interests.put(ticket, new Interest(prefix, wake));
    return () -> interests.remove(ticket);
  }

  /** Completed with true at the next change; a waiter that gives up completes or cancels it. */
  public CompletableFuture<Boolean> next(String prefix) {
    CompletableFuture<Boolean> next = new CompletableFuture<>();
    Runnable remove = add(prefix, () -> next.complete(true));
    var unused = next.whenComplete((changed, failure) -> remove.run());
    return next;
  }

  boolean isAwaited() {
    return !interests.isEmpty();
  }

  /** Up to where the log has to be applied for a read to show the last change. */
  long index() {
    return index;
  }

  /** The last entry that the structures were given, whether or not it changed anything. */
  long applied() {
    return applied;
  }

  void applied(long entry) {
    applied = entry;
  }

  void tell(long changed, Set<String> touched) {
    index = changed;
    for (Interest interest : interests.values()) {
      for (String name : touched) {
        if (name.startsWith(interest.prefix)) {
          wake(interest);
          break;
        }
      }
    }
  }

  void tellAll(long changed) {
    index = changed;
    wakeAll();
  }

  void wakeAll() {
    interests.values().forEach(Changes::wake);
  }

  /** Whatever goes wrong there is not the state machine's. */
  private static void wake(Interest interest) {
    try {
      interest.wake.run();
    } catch (RuntimeException e) {
      LOG.error("a waiter for changes of '{}' has failed", interest.prefix, e);
    }
  }
}
