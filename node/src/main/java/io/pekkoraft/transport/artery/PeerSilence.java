package io.pekkoraft.transport.artery;

/**
 * Decides when to replace Artery's connections to one peer. While the peer does not answer a probe
 * message, the caller tests the peer's port by trying to connect to it. The connections are
 * replaced when the port becomes reachable again after a network partition. Replacing the
 * connections loses their queued messages. So they are kept if the peer is only slow or frozen, in
 * which case its port stays reachable. They are also kept if the peer answers probes while
 * connection attempts time out, as on a congested network.
 */
final class PeerSilence {
  enum Step {
    WAIT,
    PROBE,
    TRY_PORT,
    RECONNECT
  }

  /**
   * The pause after a successful connection attempt, so that a frozen peer's listen queue does not
   * fill quickly.
   */
  private static final int TICKS_AFTER_OPEN_PORT = 4;

  /**
   * The number of failed connection attempts that indicate a partition. One is not enough, because
   * local overload can make an attempt fail.
   */
  private static final int TRIES_OF_A_CUT = 3;

  private boolean probing;
  private boolean tryingPort;
  private boolean hasAnsweredLate;
  private boolean triesAfterAnswer;
  private boolean isCongested;
  private int failedTries;
  private int ticksToWait;

  Step tick() {
    if (!probing) {
      probing = true;
      ticksToWait = 1;
      return Step.PROBE;
    }
    if (tryingPort || ticksToWait-- > 0) {
      return Step.WAIT;
    }
    tryingPort = true;
    triesAfterAnswer = hasAnsweredLate;
    return Step.TRY_PORT;
  }

  /**
   * Records an answer to a probe. If a partition has already been detected, the answer does not
   * cancel that finding, because it shows only that one of Artery's connections works.
   */
  void answered() {
    if (failedTries < TRIES_OF_A_CUT) {
      probing = false;
      failedTries = 0;
    } else {
      hasAnsweredLate = true;
    }
  }

  Step portTried(boolean open) {
    tryingPort = false;
    if (!probing) {
      return Step.WAIT;
    }
    boolean healed = failedTries >= TRIES_OF_A_CUT && open && !isCongested;
    isCongested = triesAfterAnswer && !open;
    hasAnsweredLate &= !open;
    failedTries = open ? 0 : failedTries + 1;
    if (healed) {
      probing = false;
      return Step.RECONNECT;
    }
    ticksToWait = open ? TICKS_AFTER_OPEN_PORT : 0;
    return open ? Step.PROBE : Step.WAIT;
  }
}
