package io.pekkoraft.coordination;

import org.apache.pekko.annotation.InternalApi;

/**
 * An entry of the {@link CoordinationTable}. It records which session currently holds the singleton
 * or lease with this name.
 *
 * @param token the fencing token, which is greater than every token that was issued earlier, for
 *     this name or any other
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
