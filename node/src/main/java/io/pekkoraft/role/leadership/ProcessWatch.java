package io.pekkoraft.role.leadership;

import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.Feature;
import io.pekkoraft.message.Resignation;
import io.pekkoraft.role.context.NodeContext;

/**
 * Failure detection for groups that may sleep, which means that they send no heartbeats while they
 * are idle. Such groups rely on the transport to detect a lost process, even while they are awake.
 * If a member is silent although its process responds, its messages are probably queued, as happens
 * when many groups wake together. An election would lengthen that queue, so the leader and its
 * followers wait for ten election timeouts instead of one.
 *
 * <p>This wait affects only liveness. It extends neither leader stickiness nor any lease.
 */
public final class ProcessWatch {
  private static final int PATIENCE_TIMEOUTS = 10;

  private ProcessWatch() {}

  /** Returns whether to keep waiting for a peer that has been silent for the given time. */
  static boolean excuses(NodeContext node, NodeId peer, long silentNanos) {
    return node.maySleep()
        && silentNanos < PATIENCE_TIMEOUTS * node.settings().electionTimeoutNanos()
        && node.isWatched(peer)
        && node.isUnderstoodBy(peer, Feature.SLEEP);
  }

  /**
   * Tells the followers that this member has stepped down, because the transport cannot detect
   * that. The message is sent at once, because this member may be about to fail or stop.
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
