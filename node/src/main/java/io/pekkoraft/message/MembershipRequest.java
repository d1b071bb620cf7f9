package io.pekkoraft.message;

import io.pekkoraft.api.MembershipOutcome;
import io.pekkoraft.layout.WantedMembers;
import org.apache.pekko.annotation.InternalApi;

/** A request to change the members. The leader may need several entries of the log for it. */
@InternalApi
public non-sealed interface MembershipRequest extends RaftRequest {

  @Override
  default MembershipRequest asMembershipChange() {
    return this;
  }

  /** The members that the caller expects now, and those that it wants. */
  WantedMembers members();

  /** Answers it, unless it is answered already. May be called from any thread; never blocks. */
  void complete(MembershipOutcome outcome);
}
