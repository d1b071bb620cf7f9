package io.pekkoraft.api;

import io.pekkoraft.annotation.StableApi;

/**
 * A side effect that a state machine has requested with {@link CommandContext#effect}, such as
 * sending a mail or making a payment. It is part of the replicated state until it has been carried
 * out.
 *
 * @param index the log index of the command that requested the effect
 * @param number the effect's position among those requested at that log index, starting at 0. If
 *     commands of a replicated state share the index, their numbers have gaps
 * @param content a copy of the bytes given to {@link CommandContext#effect}
 * @param origin a hash of the {@linkplain RaftClient#epoch epoch} and the term in which the effect
 *     was requested, or 0 if at that time some member was not yet known to support epochs
 */
@StableApi
@SuppressWarnings("ArrayRecordComponent") // instances are never compared
public record Effect(long index, int number, byte[] content, long origin) {

  /**
   * Returns an id that is unique in the group and stays the same each time this effect is carried
   * out. Use it to detect duplicates. If the origin is not 0, the id also stays unique after the
   * group was recovered, restored or formed a second time.
   */
  public String id() {
    return (origin == 0 ? "" : Long.toHexString(origin) + "-") + index + "-" + number;
  }
}
