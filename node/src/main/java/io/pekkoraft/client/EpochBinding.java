package io.pekkoraft.client;

import io.pekkoraft.api.Outcome;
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

  /** The answer to a request that the present epoch must not serve. */
  public static Outcome refusal(long present) {
    return new Outcome.Rejected(
        ("this request belongs to another epoch than %x: the group was recovered, restored or"
                + " formed again. Discard its sessions, indexes and revisions, and read the state"
                + " again")
            .formatted(present));
  }
}
