package io.pekkoraft.message;

import org.apache.pekko.actor.DeadLetterSuppression;
import org.apache.pekko.annotation.InternalApi;

/**
 * A message between processes, possibly a large one. It is normal for such messages to be lost
 * while the receiver is down. They are therefore not logged as dead letters, because the many log
 * lines would hide the application's own dead letters.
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

  /**
   * Returns an upper bound on the size of the commands, results or snapshot data in the message.
   */
  default long carriedBytes() {
    return 0;
  }
}
