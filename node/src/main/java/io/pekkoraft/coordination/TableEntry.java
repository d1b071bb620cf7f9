package io.pekkoraft.coordination;

import org.apache.pekko.annotation.InternalApi;

/**
 * The current grant of a name.
 *
 * @param token the fencing token, which increases with each grant across all names
 * @param owner the owner name that the application gave; may be empty
 * @param timeToLiveNanos the duration of the lease, or 0 if the lease ends with the leader's own
 *     lease
 */
@InternalApi
public record TableEntry(
    String name, long token, SessionId holder, String owner, long timeToLiveNanos) {

  /** Returns true if the lease ends with the granting leader's own lease. */
  public boolean isChained() {
    return timeToLiveNanos == 0;
  }
}
