package io.pekkoraft.api;

import org.apache.pekko.annotation.ApiMayChange;

/**
 * What a state machine wants done outside of it: a mail to be sent, a payment to be made. Data of
 * the replicated state until it is done.
 *
 * @param index the place in the log of the command that led to it
 * @param number among the effects of that place, from 0
 * @param content what {@link CommandContext#effect} was given; shared, not to be changed
 * @param origin a hash of the {@linkplain RaftClient#epoch epoch} and the term in which it arose; 0
 *     if not all members were known to understand epochs then
 */
@ApiMayChange
@SuppressWarnings("ArrayRecordComponent") // handed over, not compared
public record Effect(long index, int number, byte[] content, long origin) {

  /** One without an origin. */
  public Effect(long index, int number, byte[] content) {
    this(index, number, content, 0);
  }

  /**
   * No other effect of the group has it; the same however often this one is carried out. That holds
   * across a recovery, a restore or a second formation too, if the effect has an origin.
   */
  public String id() {
    return (origin == 0 ? "" : Long.toHexString(origin) + "-") + index + "-" + number;
  }
}
