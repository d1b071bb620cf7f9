package io.pekkoraft.message;

import org.apache.pekko.actor.DeadLetterSuppression;
import org.apache.pekko.annotation.InternalApi;

/**
 * A message between processes, which may be large. Such messages are lost while the receiver is
 * down. That is normal, so they are not logged as dead letters, where they would hide the
 * application's own.
 */
@InternalApi
public interface Carried extends DeadLetterSuppression {

  /**
   * True if it carries commands, their results or parts of snapshots: heartbeats must not wait
   * behind it.
   */
  default boolean isBulk() {
    return false;
  }

  /** At most what commands, results or a snapshot take in it; 0 if it carries none. */
  default long carriedBytes() {
    return 0;
  }
}
