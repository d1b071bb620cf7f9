package io.pekkoraft.coordination.actor;

import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * The coordination group as this process's member knows it. It is used to ignore a coordinator that
 * is left over from before a restore or recovery, whose grants would create a second holder.
 *
 * @param epoch of the own member; 0 while it is unknown
 * @param isMemberAt whether the own member's log has a member at this address
 */
public record OwnGroup(LongSupplier epoch, Predicate<String> isMemberAt) {

  /** For a process without a member. */
  static final OwnGroup UNKNOWN = new OwnGroup(() -> 0, address -> false);

  /** A coordinator of an earlier release shows no epoch, so members are always believed. */
  boolean mayHaveSent(CoordinatorReply reply) {
    long own = epoch.getAsLong();
    return own == 0 || reply.pong().showsEpoch(own) || isMemberAt.test(reply.from());
  }
}
