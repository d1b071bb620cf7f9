package io.pekkoraft.transport.artery;

/**
 * Decides when Artery's connections to one peer are replaced: the peer does not answer, its port
 * could not be reached, and now it can. A peer that is only slow or frozen accepts connections all
 * the time, so the messages that wait for it are kept. They are also kept if the peer answers and
 * its port still cannot be reached in time, as on a congested network.
 */
final class PeerSilence {
  enum Step {
    WAIT,
    PROBE,
    TRY_PORT,
    RECONNECT
  }

  /**
   * A frozen peer is left alone for these ticks, so that its listen queue does not fill quickly.
   */
  private static final int TICKS_AFTER_OPEN_PORT = 4;

  /** A single try can also time out because this process is overloaded. */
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
   * The answer to a probe shows only that one of the connections works, so a known cut stays known.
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
