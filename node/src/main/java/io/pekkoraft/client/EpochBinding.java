package io.pekkoraft.client;

import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.annotation.InternalApi;

/**
 * The only epoch in which some requests may be served. If none is given, the first request that is
 * served decides. Safe to use from any thread.
 */
@InternalApi
public final class EpochBinding {

  /** For requests that any epoch may serve. */
  public static final EpochBinding NONE = new EpochBinding(0);

  private final AtomicLong epoch;

  /**
   * @param epoch 0 to bind to the epoch that serves the first request
   */
  public EpochBinding(long epoch) {
    this.epoch = new AtomicLong(epoch);
  }

  /** The epoch, or 0 while there is none. */
  public long epoch() {
    return epoch.get();
  }

  /**
   * Whether the present epoch may serve a request. If this is not bound yet, it is from now on.
   *
   * @param present 0 if the members do not say, which admits every request
   */
  public boolean admits(long present) {
    return this == NONE
        || present == 0
        || epoch.get() == present
        || epoch.updateAndGet(bound -> bound == 0 ? present : bound) == present;
  }
}
