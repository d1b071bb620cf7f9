package io.pekkoraft.coordination.actor;

import io.pekkoraft.session.Session;

/**
 * An offer to run a singleton. The offer can pin the singleton to this process, which exempts it
 * from rebalancing.
 */
public interface PinnableOffer extends Session.Offer {
  /**
   * Returns true if the session should ignore the leader's requests to move the singleton to
   * another process. The singleton is still handed over when this process leaves.
   */
  boolean isPinned();
}
