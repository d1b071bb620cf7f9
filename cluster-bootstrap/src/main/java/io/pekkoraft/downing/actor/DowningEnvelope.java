package io.pekkoraft.downing.actor;

import io.pekkoraft.downing.DowningMessage;
import org.apache.pekko.actor.DeadLetterSuppression;

/**
 * A message on its way between two processes.
 *
 * @param from the address of the process that sent this envelope
 * @param relayed whether a follower passes the message on between a node and the leader
 * @param epoch of the sender's member of the coordination group; 0 if it has none
 */
record DowningEnvelope(String from, boolean relayed, long epoch, DowningMessage message)
    implements DeadLetterSuppression {

  /** Whether the sender is left over from before a restore or recovery, or the receiver is. */
  boolean isOfOtherEpochThan(long own) {
    return epoch != 0 && own != 0 && epoch != own;
  }
}
