package io.pekkoraft.transport.artery;

import org.apache.pekko.actor.DeadLetterSuppression;

/**
 * A part of a message that is too large for a frame of Artery.
 *
 * @param process Artery address of the sender
 * @param message number of the message: no other has it, of this start of the sender or another
 * @param place which part this is, from 0
 * @param parts how many there are
 */
@SuppressWarnings("ArrayRecordComponent") // carried, never compared
public record Part(String process, long message, int place, int parts, byte[] bytes)
    implements DeadLetterSuppression {

  /** The largest message that is carried. */
  public static final int MAX_MESSAGE_BYTES = 8 << 20;
}
