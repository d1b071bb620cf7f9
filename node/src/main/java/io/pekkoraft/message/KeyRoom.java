package io.pekkoraft.message;

import org.apache.pekko.annotation.InternalApi;

/**
 * How full the table of idempotency keys is. It is the same on all members at the same entry.
 *
 * @param usedBytes what counts towards the limit; 0 if there are no keys
 * @param limitBytes from which on new keys are refused
 * @param isNamed whether the log has named the limit. Before that, keys are counted as 0.3.0 does
 */
@InternalApi
public record KeyRoom(long usedBytes, long limitBytes, boolean isNamed) {
  /** The limit until the log names one, and the default of the setting. */
  public static final long FIRST_LIMIT_BYTES = 64L << 20;

  public static final long LOWEST_LIMIT_BYTES = 1L << 20;

  /** A state machine with a store of its own is given the whole table in one array. */
  public static final long HIGHEST_LIMIT_BYTES = 1L << 30;

  /** The limit that a member has the log name when it leads. */
  public static final String SETTING = "pekko-raft.idempotency-table-bytes";

  /** The name of the table among the queues of an {@code Explanation}. */
  public static final String QUEUE = "idempotency_keys";

  public static final KeyRoom UNUSED = new KeyRoom(0, FIRST_LIMIT_BYTES, false);
}
