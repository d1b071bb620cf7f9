package io.pekkoraft.message;

import org.apache.pekko.annotation.InternalApi;

/**
 * The size and limit of the table of idempotency keys. Both are the same on all members at the same
 * log index.
 *
 * @param usedBytes the bytes that count towards the limit; 0 if there are no keys
 * @param limitBytes the size at which new keys are refused
 * @param isNamed whether a log entry has set the limit. Until then, the used bytes are computed as
 *     in release 0.3.0: each key counts as much as a session that stores one answer
 */
@InternalApi
public record KeyRoom(long usedBytes, long limitBytes, boolean isNamed) {
  /**
   * The limit that applies until a log entry sets one. It is also the default value of {@link
   * #SETTING}.
   */
  public static final long FIRST_LIMIT_BYTES = 64L << 20;

  public static final long LOWEST_LIMIT_BYTES = 1L << 20;

  /**
   * The highest allowed limit. The table must fit into one array, because it is passed to a {@code
   * DurableState} in that form.
   */
  public static final long HIGHEST_LIMIT_BYTES = 1L << 30;

  /**
   * The name of the setting for the limit. The leader writes the value from its own configuration
   * into the log.
   */
  public static final String SETTING = "pekko-raft.idempotency-table-bytes";

  /** The name under which an {@code Explanation} shows this table in its list of queues. */
  public static final String QUEUE = "idempotency_keys";

  public static final KeyRoom UNUSED = new KeyRoom(0, FIRST_LIMIT_BYTES, false);
}
