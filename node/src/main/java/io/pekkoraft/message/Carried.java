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
   * Returns whether the message carries commands, results or snapshot data. Heartbeats must not
   * wait behind such a message.
   */
  default boolean isBulk() {
    return false;
  }

  /** Returns an upper bound on the size of the commands, results or snapshot data it carries. */
  default long carriedBytes() {
    return 0;
  }
}
