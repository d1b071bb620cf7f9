package io.pekkoraft.coordination;

import org.apache.pekko.annotation.InternalApi;

/**
 * Who holds a name.
 *
 * @param token which grant it is: a later one has a greater token, whatever its name
 * @param owner who wants it, as users know it; may be empty
 * @param timeToLiveNanos 0 for a chained lease
 */
@InternalApi
public record TableEntry(
    String name, long token, SessionId holder, String owner, long timeToLiveNanos) {

  /** True if the holder may act only while the leader that answered it is proven to lead. */
  public boolean isChained() {
    return timeToLiveNanos == 0;
  }
}
