package io.pekkoraft.role.leadership;

import io.pekkoraft.log.NodeId;
import io.pekkoraft.role.context.NodeContext;
import java.util.HashMap;
import java.util.Map;

/**
 * For how long a leader has heard no majority (thesis 6.2), of the time in which it could hear:
 * however late a heartbeat comes, it counts for two intervals at most. So a process that stood
 * still first reads what waits for it, and heartbeats that are a little late all the time do not
 * keep a leader in office that is cut off.
 *
 * <p>No lease rests on this: those go by when that was sent which is answered.
 */
public final class QuorumWatch {
  private final NodeContext node;
  private final long longestBeatNanos;
  private final Map<NodeId, Long> heardNanos = new HashMap<>();
  private long beatAtNanos;
  private long ranNanos;

  public QuorumWatch(NodeContext node) {
    this.node = node;
    this.longestBeatNanos = 2 * node.settings().heartbeatInterval().toNanos();
    this.beatAtNanos = node.monotonicNanos();
  }

  /** The heartbeat timer has fired. */
  public void beat() {
    long now = node.monotonicNanos();
    ranNanos += Math.min(now - beatAtNanos, longestBeatNanos);
    beatAtNanos = now;
  }

  /** The time up to the last heartbeat in which this leader could hear. */
  public long ranNanos() {
    return ranNanos;
  }

  /** The sender of the message that is being handled answers, to whatever this leader has sent. */
  public void answered() {
    heardNanos.put(node.sender(), ranNanos);
  }

  /** Whether a member has answered this leader within an election timeout of such time. */
  public boolean hears(NodeId member) {
    Long heard = heardNanos.get(member);
    return heard != null && ranNanos - heard < node.settings().electionTimeoutNanos();
  }

  /** Until the last heartbeat; being elected counts as the first answer of all. */
  public long quietNanos() {
    long heard =
        node.state()
            .configuration()
            .reachedByMajority(
                voter -> voter.equals(node.self()) ? ranNanos : heardNanos.getOrDefault(voter, 0L));
    return ranNanos - heard;
  }
}
