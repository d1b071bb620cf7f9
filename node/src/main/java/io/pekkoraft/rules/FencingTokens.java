package io.pekkoraft.rules;

import org.apache.pekko.annotation.InternalApi;

/** The rule by which locks, leases and singletons get their fencing tokens. */
@InternalApi
public final class FencingTokens {
  private FencingTokens() {}

  /**
   * Returns the token for the next grant, which is greater than all tokens that this state has
   * issued. The token is never lower than the time of day in the command. So it also exceeds tokens
   * that were forgotten when the group was formed again or restored from older data.
   *
   * @param lastToken the greatest token issued so far
   * @param index the index of the log entry that causes the grant
   * @param proposedMicros the time of day in the command, or 0 if it has none
   */
  public static long next(long lastToken, long index, long proposedMicros) {
    return Math.max(lastToken + 1, Math.max(index, proposedMicros));
  }
}
