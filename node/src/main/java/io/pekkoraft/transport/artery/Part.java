package io.pekkoraft.transport.artery;

import org.apache.pekko.actor.DeadLetterSuppression;

/**
 * A part of a message that is too large for a frame of Artery.
 *
 * @param process Artery address of the sender
 * @param message the id of the message, unique even across restarts of the sender
 * @param place the zero-based index of this part
 * @param parts the total number of parts
 */
@SuppressWarnings("ArrayRecordComponent") // instances are never compared
public record Part(String process, long message, int place, int parts, byte[] bytes)
    implements DeadLetterSuppression {

  /** The maximum size of a complete message. */
  public static final int MAX_MESSAGE_BYTES = 8 << 20;
}
