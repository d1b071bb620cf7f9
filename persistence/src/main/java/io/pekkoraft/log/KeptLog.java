package io.pekkoraft.log;

import org.apache.pekko.annotation.InternalApi;

/**
 * Describes the log entries that should stay on disk so that absent members can catch up, although
 * a snapshot covers them. If they exceed {@link #allowedBytes}, the oldest are deleted.
 *
 * @param firstIndex the first entry that an absent member may need
 * @param maxBytes the configured limit
 * @param stateBytes the size of the state. It is a limit too, because a log that is larger than the
 *     state costs more to send than a snapshot
 */
@InternalApi
public record KeptLog(long firstIndex, long maxBytes, long stateBytes) {
  public static final KeptLog NONE = new KeptLog(Long.MAX_VALUE, 0, 0);

  /**
   * Returns the number of log bytes that may be kept. Room for one snapshot is reserved first, and
   * the kept entries may use at most half of the remaining free space.
   *
   * @param freeBytes the space that would be free if nothing were kept
   */
  public long allowedBytes(long freeBytes) {
    return Math.min(Math.min(maxBytes, stateBytes), Math.max(0, freeBytes - stateBytes) / 2);
  }
}
