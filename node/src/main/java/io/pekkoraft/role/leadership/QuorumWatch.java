package io.pekkoraft.role.leadership;

import io.pekkoraft.log.NodeId;
import io.pekkoraft.role.context.NodeContext;
import java.util.HashMap;
import java.util.Map;

/**
 * Measures how long a leader has had no reply from a majority (thesis 6.2). It measures <em>running
 * time</em>, which is the sum of the gaps between heartbeat ticks. Each gap is capped at two
 * heartbeat intervals. A long pause of the process therefore counts only as a short gap, and the
 * leader has time to read its queued replies afterwards. Late ticks still count, so an isolated
 * leader steps down even if its timer is always a little late.
 *
 * <p>Leases do not depend on this class. They use the send times of acknowledged messages.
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
   * @param firstAnswersNanos the minimum time to wait for the first replies; see {@link
   *     ElectionRounds#firstAnswersNanos}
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
   * Advances the running time at a heartbeat tick.
   *
   * @param quorumSentNanos the send time of the latest message that a majority has acknowledged
   */
  public void beat(long quorumSentNanos) {
    long now = node.monotonicNanos();
    hadQuickAnswers |= now - quorumSentNanos < node.settings().electionTimeoutNanos() / 2;
    ranNanos += Math.min(now - beatAtNanos, longestBeatNanos);
    beatAtNanos = now;
  }

  /**
   * Called when the leader of an idle group wakes. The time that it slept does not count as running
   * time.
   */
  public void resume() {
    beatAtNanos = node.monotonicNanos();
  }

  /** Returns the running time up to the last heartbeat. */
  public long ranNanos() {
    return ranNanos;
  }

  /** Records a reply of any kind. */
  public void answered(NodeId from) {
    heardNanos.put(from, ranNanos);
  }

  /** Returns whether the member has replied within one election timeout of running time. */
  public boolean hears(NodeId member) {
    Long heard = heardNanos.get(member);
    return heard != null && ranNanos - heard < node.settings().electionTimeoutNanos();
  }

  /**
   * Returns whether this leader accepts requests. It does if a majority has replied recently, or if
   * {@link ProcessWatch} allows the silent voters more time.
   */
  public boolean isHeard() {
    return quietNanos() < node.settings().leaseNanos() || isMajorityExcused();
  }

  /**
   * Returns whether this leader must step down for lack of a majority. A new leader uses the longer
   * timeout {@code firstAnswersNanos} until it has seen quick replies, because a congested network
   * delivers replies in bursts, with long pauses between them.
   */
  public boolean isLost() {
    return quietNanos() >= node.settings().electionTimeoutNanos()
        && (hadQuickAnswers ? ranNanos : quietNanos()) >= firstAnswersNanos
        && !isMajorityExcused();
  }

  private boolean isMajorityExcused() {
    return node.state()
        .configuration()
        .isMajority(voter ->
            voter.equals(node.self())
                || ProcessWatch.excuses(
                    node, voter, ranNanos - heardNanos.getOrDefault(voter, 0L)));
  }

  /** Explains why this leader refuses requests. */
  public String silence() {
    return "this leader has not heard a majority for " + quietNanos() / 1_000_000 + " ms";
  }

  /**
   * Returns the running time since a majority last replied. The election counts as a reply from all
   * voters.
   */
  public long quietNanos() {
    long heard =
        node.state()
            .configuration()
            .reachedByMajority(
                voter -> voter.equals(node.self()) ? ranNanos : heardNanos.getOrDefault(voter, 0L));
    return ranNanos - heard;
  }
}
