package io.pekkoraft.client;

/**
 * Counts the visits and polls of the {@link PollTimer}'s last round that are still under way. A
 * thousand clients can send more polls in a round than they or the members can handle in that time.
 * Further rounds would only add to the queue, and each client would take the delay for a lost
 * member. So the next round waits while that queue is long and moves. Thread-safe.
 */
final class PollBacklog {
  /** A queue up to this length delays no round. */
  private static final int HARMLESS = 100;

  private int underWay;
  private boolean hasMoved;

  /** A visit or a poll has been sent. */
  synchronized void add() {
    underWay++;
  }

  /** A visit has been handled, or a poll has been answered. */
  synchronized void remove() {
    underWay = Math.max(0, underWay - 1);
    hasMoved = true;
  }

  /**
   * Called whenever a round is due. If nothing has moved since the last call, the remaining polls
   * count as lost, so a member that does not answer delays a round only once.
   */
  synchronized boolean admitsRound() {
    boolean admits = underWay <= HARMLESS || !hasMoved;
    hasMoved = false;
    if (admits) {
      underWay = 0;
    }
    return admits;
  }
}
