package io.pekkoraft.structures;

import io.pekkoraft.log.Printable;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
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

  private record Interest(String prefix, Runnable wake) {}

  /**
   * The registrations in the order in which they were made, so that simulations are deterministic.
   */
  private final Map<Long, Interest> interests = new ConcurrentSkipListMap<>();

  private final AtomicLong tickets = new AtomicLong();
  private volatile long index;
  private volatile long applied;

  public static String lock(String name) {
    return LOCK + name + LOCK;
  }

  /**
   * @param prefix a key prefix, or the result of {@link #lock}
   * @param wake runs on the thread that makes the change, and must return quickly
   * @return an action that removes the registration
   */
  Runnable add(String prefix, Runnable wake) {
    long ticket = tickets.incrementAndGet();
    interests.put(ticket, new Interest(prefix, wake));
    return () -> interests.remove(ticket);
  }

  /**
   * Returns a future that completes with true at the next change. To stop waiting, complete or
   * cancel it.
   */
  public CompletableFuture<Boolean> next(String prefix) {
    CompletableFuture<Boolean> next = new CompletableFuture<>();
    Runnable remove = add(prefix, () -> next.complete(true));
    var unused = next.whenComplete((changed, failure) -> remove.run());
    return next;
  }

  boolean isAwaited() {
    return !interests.isEmpty();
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

  /** Catches a waiter's exception, which must not fail the state machine. */
  private static void wake(Interest interest) {
    try {
      interest.wake.run();
    } catch (RuntimeException e) {
      LOG.error("a waiter for changes of '{}' has failed", Printable.of(interest.prefix), e);
    }
  }
}
