package io.pekkoraft.cluster.formation;

import io.pekkoraft.log.NodeId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Tracks whether the local member is asleep, which means that its idle group has stopped its
 * heartbeats. The member's actor updates the state, and {@link MemberDiscovery} reads it to pause
 * its periodic requests. Most groups send no such requests, so a wake-up is reported only if the
 * state was read during the sleep. Thread-safe.
 */
final class MemberSleep {
  private final Runnable tellWoken;

  /**
   * The members that can start or stop without waking this one. Null while this member is awake.
   */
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
   * Returns whether both the local member and the given member are asleep. If so, the local member
   * will wake as soon as the given member wakes or stops. A call while the local member sleeps also
   * causes its next wake-up to be reported.
   */
  synchronized boolean watchSleepWith(NodeId member) {
    wasSeenAsleep |= absent != null;
    return absent != null && !absent.contains(member);
  }
}
