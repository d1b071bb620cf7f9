package io.pekkoraft.coordination.actor;

import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * The coordination group as this process's member knows it. The process uses this record to
 * recognize and ignore a {@link CoordinatorActor} that is left over from before a restore or
 * recovery. Such a coordinator could grant a singleton or lease that another process already holds.
 *
 * @param epoch supplies the epoch of the local member, or 0 while it is unknown
 * @param isMemberAt tests whether the local member's log lists a member at an address
 */
public record OwnGroup(LongSupplier epoch, Predicate<String> isMemberAt) {

  /** For a process without a member. */
  static final OwnGroup UNKNOWN = new OwnGroup(() -> 0, address -> false);

  /**
   * Returns true if the reply is trusted. A reply from a known member is trusted in any epoch,
   * because the local member may be the one that is left over. Its process still offers to host
   * singletons, and must be able to start those that the new group assigns to it.
   */
  boolean mayHaveSent(CoordinatorReply reply) {
    long own = epoch.getAsLong();
    return own == 0 || reply.pong().showsEpoch(own) || isMemberAt.test(reply.from());
  }
}
