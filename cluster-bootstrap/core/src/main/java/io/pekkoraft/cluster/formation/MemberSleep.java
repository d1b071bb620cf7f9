package io.pekkoraft.cluster.formation;

import io.pekkoraft.log.NodeId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Whether this node's member sleeps. The member's actor writes it, and {@link MemberDiscovery}
 * reads it to pause its rounds. Most groups have no rounds, so the formation hears that the member
 * has woken only if it has seen it asleep. Safe to use from any thread.
 */
final class MemberSleep {
  private final Runnable tellWoken;

  /** The members that can come or go without waking this one. Null while the member is awake. */
  private @Nullable List<NodeId> absent;

  private boolean wasSeenAsleep;

  MemberSleep(Runnable tellWoken) {
    this.tellWoken = tellWoken;
  }

  synchronized void fellAsleep(List<NodeId> members) {
    absent = members;
  }

  synchronized void wakes() {
    absent = null;
    if (wasSeenAsleep) {
      wasSeenAsleep = false;
      tellWoken.run();
    }
  }

  /**
   * Returns whether the member sleeps, and the given one sleeps with it. Any change of that wakes
   * this member. If it sleeps now, this call also has the formation told when it wakes.
   */
  synchronized boolean watchSleepWith(NodeId member) {
    wasSeenAsleep |= absent != null;
    return absent != null && !absent.contains(member);
  }
}
