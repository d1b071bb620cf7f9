package io.pekkoraft.role.leadership;

import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.Feature;
import io.pekkoraft.message.Resignation;
import io.pekkoraft.role.context.NodeContext;

/**
 * A group that may sleep leaves it to the transport to notice a lost process, also while it is
 * awake. If a member is silent although its process answers, its messages probably wait in a queue,
 * as they do when many groups wake together. An election would only make that queue longer, so the
 * leader and its followers wait for each other for ten election timeouts instead of one.
 *
 * <p>Only progress depends on this wait: a follower votes for others as early as before, and a
 * lease ends as early.
 */
public final class ProcessWatch {
  private static final int PATIENCE_TIMEOUTS = 10;

  private ProcessWatch() {}

  /** Whether a peer that has been silent for so long is still waited for. */
  static boolean excuses(NodeContext node, NodeId peer, long silentNanos) {
    return node.maySleep()
        && silentNanos < PATIENCE_TIMEOUTS * node.settings().electionTimeoutNanos()
        && node.isWatched(peer)
        && node.isUnderstoodBy(peer, Feature.SLEEP);
  }

  /**
   * Tells the followers that this member leads no longer, which the transport cannot notice. The
   * message leaves at once, because the cause may be that this member fails or stops.
   */
  public static void resign(NodeContext node) {
    for (NodeId other : node.state().configuration().others(node.self())) {
      if (node.sleepAfterNanos() > 0
          && node.isWatched(other)
          && node.isUnderstoodBy(other, Feature.SLEEP)) {
        node.sendNow(other, new Resignation(node.state().term()));
      }
    }
  }
}
