package io.pekkoraft.client;

import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongPredicate;
import org.apache.pekko.annotation.InternalApi;

/**
 * Restricts a set of requests to one epoch. If no epoch is given, the binding adopts the epoch in
 * which the first request is served. Thread-safe.
 *
 * <p>The epoch is checked on the request, not on the reply, so that a request for another epoch
 * never reaches the log.
 */
@InternalApi
public final class EpochBinding implements LongPredicate {

  /** For requests that any epoch may serve. */
  public static final EpochBinding NONE = new EpochBinding(0);

  private final AtomicLong epoch;

  /**
   * @param epoch the epoch to bind to, or 0 for the epoch that serves the first request
   */
  public EpochBinding(long epoch) {
    this.epoch = new AtomicLong(epoch);
  }

  /** Returns the epoch, or 0 while this binding is unbound. */
  public long epoch() {
    return epoch.get();
  }

  /**
   * Returns whether the given epoch may serve a request, and binds to that epoch if this binding is
   * still unbound.
   *
   * @param present the current epoch, or 0 if the members report none. For 0 the result is always
   *     true
   */
  public boolean admits(long present) {
    return this == NONE
        || present == 0
        || epoch.get() == present
        || epoch.updateAndGet(bound -> bound == 0 ? present : bound) == present;
  }

  @Override
  public boolean test(long present) {
    return admits(present);
  }

  /**
   * Returns whether the channel leads to a local member of another epoch. A member never changes
   * its epoch, so one check before the first attempt is enough. A remote channel checks each
   * attempt itself.
   */
  boolean excludesMember(RequestChannel channel) {
    return !channel.isRemote() && !admits(channel.epoch());
  }
}
