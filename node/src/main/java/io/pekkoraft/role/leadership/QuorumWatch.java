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
 * <p>No lease rests on this: leases use the send times of the acknowledged messages.
 */
public final class QuorumWatch {
  private final NodeContext node;
  private final long electedNanos;
  private final long longestBeatNanos;
  private final long firstAnswersNanos;
  private final Map<NodeId, Long> heardNanos = new HashMap<>();
  private long beatAtNanos;
  private long ranNanos;
  private boolean hadQuickAnswers;

  /**
   * @param firstAnswersNanos {@link ElectionRounds#firstAnswersNanos}
   */
  public QuorumWatch(NodeContext node, long firstAnswersNanos) {
    this.node = node;
    this.firstAnswersNanos = firstAnswersNanos;
    this.longestBeatNanos = 2 * node.settings().heartbeatInterval().toNanos();
    this.electedNanos = node.monotonicNanos();
    this.beatAtNanos = electedNanos;
  }

  public long electedNanos() {
    return electedNanos;
  }

  /**
   * The heartbeat timer has fired.
   *
   * @param quorumSentNanos the send time of the latest message that a majority has acknowledged
   */
  public void beat(long quorumSentNanos) {
    long now = node.monotonicNanos();
    hadQuickAnswers |= now - quorumSentNanos < node.settings().electionTimeoutNanos() / 2;
    ranNanos += Math.min(now - beatAtNanos, longestBeatNanos);
    beatAtNanos = now;
  }

  /** The leader has slept, and that time does not count at all. */
  public void resume() {
    beatAtNanos = node.monotonicNanos();
  }

  /** The time up to the last heartbeat in which this leader could hear. */
  public long ranNanos() {
    return ranNanos;
  }

  /** A member has answered, to whatever this leader has sent. */
  public void answered(NodeId from) {
    heardNanos.put(from, ranNanos);
  }

  /** Whether a member has answered this leader within an election timeout of such time. */
  public boolean hears(NodeId member) {
    Long heard = heardNanos.get(member);
    return heard != null && ranNanos - heard < node.settings().electionTimeoutNanos();
  }

  /** Whether this leader takes requests: a majority has answered recently, or is excused. */
  public boolean isHeard() {
    return quietNanos() < node.settings().leaseNanos() || isMajorityExcused();
  }

  /**
   * Whether this leader has waited long enough for a majority, and has to step down. A congested
   * network delivers in bursts, so a leader that was elected on one waits for all answers as long
   * as for its first.
   */
  public boolean isLost() {
    return quietNanos() >= node.settings().electionTimeoutNanos()
        && (hadQuickAnswers ? ranNanos : quietNanos()) >= firstAnswersNanos
        && !isMajorityExcused();
  }

  private boolean isMajorityExcused() {
    return node.state()
        .configuration()
        .isMajority(
            voter ->
                voter.equals(node.self())
                    || ProcessWatch.excuses(
                        node, voter, ranNanos - heardNanos.getOrDefault(voter, 0L)));
  }

  /** Why it takes none, for people to read. */
  public String silence() {
    return "this leader has not heard a majority for " + quietNanos() / 1_000_000 + " ms";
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
