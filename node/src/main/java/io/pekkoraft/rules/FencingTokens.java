package io.pekkoraft.rules;

import org.apache.pekko.annotation.InternalApi;

/** The rule by which locks, leases and singletons get their fencing tokens. */
@InternalApi
public final class FencingTokens {
  private FencingTokens() {}

  /**
   * The token of the next grant. It is greater than all that this state has given. It is also
   * greater than those that the state has forgotten because the group was formed again or restored
   * from older data, since the time of day has advanced meanwhile.
   *
   * @param lastToken the greatest token given so far
   * @param index of the log entry that causes the grant
   * @param proposedMicros the time of day in the command; 0 if it has none
   */
  public static long next(long lastToken, long index, long proposedMicros) {
    return Math.max(lastToken + 1, Math.max(index, proposedMicros));
  }
}
