package io.pekkoraft.message;

import io.pekkoraft.api.MembershipOutcome;
import io.pekkoraft.layout.WantedMembers;
import org.apache.pekko.annotation.InternalApi;

/** A request to change the members. The leader may need several log entries to carry it out. */
@InternalApi
public interface MembershipRequest extends ClientRequest {

  @Override
  default MembershipRequest asMembershipChange() {
    return this;
  }

  /**
   * Returns the members that the caller expects the group to have now, and the members that it
   * wants.
   */
  WantedMembers members();

  /** Completes the request, unless it is already complete. Thread-safe and non-blocking. */
  void complete(MembershipOutcome outcome);
}
