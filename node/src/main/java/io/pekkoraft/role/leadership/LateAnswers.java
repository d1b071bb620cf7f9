package io.pekkoraft.role.leadership;

import io.pekkoraft.role.context.NodeContext;
import io.pekkoraft.role.replication.Progress;
import io.pekkoraft.role.replication.Replication;

/**
 * Watches how old the messages are that a leader's majority acknowledges. If the round trips have
 * become longer than an election timeout, the leader still hears its followers, but it holds no
 * lease and cannot hand over. So it steps down, and if only its own link is slow, the others win.
 *
 * <p>A leader that has never had quick answers stays. So a network that is slow everywhere costs
 * one election.
 */
public final class LateAnswers {
  private static final int PATIENCE_TIMEOUTS = 4;

  private final NodeContext node;
  private final QuorumWatch quorum;
  private final Replication replication;
  private boolean wereQuick;

  /** The {@link QuorumWatch#ranNanos} at which the answers were last in time. */
  private long inTimeNanos;

  public LateAnswers(NodeContext node, QuorumWatch quorum, Replication replication) {
    this.node = node;
    this.quorum = quorum;
    this.replication = replication;
  }

  /** To be called with each heartbeat. */
  public void beat() {
    long timeoutNanos = node.settings().electionTimeoutNanos();
    // The newest acknowledged heartbeat is up to an interval older than a round trip, or late.
    long slackNanos = 2 * node.settings().heartbeatInterval().toNanos();
    wereQuick = wereQuick || majorityAnswersWithin(timeoutNanos / 2);
    if (!node.needsLease() || majorityAnswersWithin(timeoutNanos + slackNanos)) {
      inTimeNanos = quorum.ranNanos();
    }
  }

  /** Whether a majority has ever answered this leader within half an election timeout. */
  public boolean wereQuick() {
    return wereQuick;
  }

  public boolean mustStepDown() {
    long patienceNanos = PATIENCE_TIMEOUTS * node.settings().electionTimeoutNanos();
    return wereQuick && quorum.ranNanos() - inTimeNanos >= patienceNanos;
  }

  private boolean majorityAnswersWithin(long nanos) {
    long now = node.monotonicNanos();
    return node.state()
        .configuration()
        .isMajority(
            voter -> {
              Progress progress = replication.progress(voter);
              return voter.equals(node.self())
                  || (progress != null && progress.quietNanos(now) < nanos);
            });
  }
}
