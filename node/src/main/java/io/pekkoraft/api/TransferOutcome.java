package io.pekkoraft.api;

import io.pekkoraft.annotation.StableApi;
import io.pekkoraft.log.NodeId;
import org.apache.pekko.annotation.DoNotInherit;
import org.jspecify.annotations.Nullable;

/** The outcome of a leader's attempt to transfer its leadership to another member. */
@StableApi
@DoNotInherit
public sealed interface TransferOutcome {

  /** Returns whether the leadership has passed to another member. */
  default boolean isDone() {
    return this instanceof Transferred;
  }

  /**
   * Returns whether the leadership has passed to another member or may still do so. If this is
   * false, the request has changed nothing.
   */
  default boolean mayBeDone() {
    return this instanceof Transferred || this instanceof Aborted;
  }

  /**
   * The transfer succeeded: this member has heard from the new leader.
   *
   * @param leader the new leader. It is usually, but not always, the member that was asked for
   * @param term the term in which the new leader was elected
   */
  record Transferred(NodeId leader, long term) implements TransferOutcome {}

  /**
   * Nothing was done, because this member is not the leader.
   *
   * @param leader the leader that this member knows of, or null
   */
  record NotLeader(@Nullable NodeId leader) implements TransferOutcome {}

  /** Nothing was done, because the transfer could not have succeeded. */
  record Refused(String reason) implements TransferOutcome {}

  /**
   * The transfer did not finish in time. This member remains the leader, unless it has lost its
   * leadership meanwhile. In that case an election is under way.
   */
  record Aborted(String reason) implements TransferOutcome {}
}
