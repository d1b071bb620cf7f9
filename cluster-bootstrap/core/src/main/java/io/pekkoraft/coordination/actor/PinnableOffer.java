package io.pekkoraft.coordination.actor;

import io.pekkoraft.session.Session;

/** An offer that can exempt its name from rebalancing. */
public interface PinnableOffer extends Session.Offer {
  /**
   * Returns true if the session ignores the leader's requests to move the name. The name is still
   * handed over when the process leaves.
   */
  boolean isPinned();
}
