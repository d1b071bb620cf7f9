package io.pekkoraft.role.replication;

import io.pekkoraft.machine.ResultHistory;
import io.pekkoraft.message.PeerMessage.HeartbeatReply;
import io.pekkoraft.role.apply.ResultSamples;
import org.jspecify.annotations.Nullable;

/**
 * The relation of one follower's results to the leader's, as of the follower's last reply.
 *
 * @param index the follower's applied index
 * @param distance the follower's running hash at that index minus the leader's, or null if one is
 *     unknown. Followers with the same distance have the same results, even at different indexes
 * @param asked the index before which the follower wants samples, or 0
 * @param differs whether the follower is contradicted
 */
public record ResultAgreement(long index, @Nullable Integer distance, long asked, boolean differs) {
  static final ResultAgreement UNKNOWN = new ResultAgreement(0, null, 0, false);

  /**
   * @param isComparable whether the follower's release sends running hashes
   */
  static ResultAgreement of(HeartbeatReply reply, boolean isComparable, ResultHistory own) {
    int hash = own.hashAt(reply.appliedIndex());
    boolean areKnown =
        isComparable && hash != ResultHistory.UNKNOWN && ResultSamples.isHash(reply.resultHash());
    boolean asksOnly = isComparable && reply.resultHash() == ResultSamples.NONE;
    return new ResultAgreement(
        reply.appliedIndex(),
        areKnown ? reply.resultHash() - hash : null,
        reply.differsAt(),
        reply.differsAt() > 0 && !asksOnly);
  }

  boolean isSame() {
    return distance != null && distance == 0;
  }

  /** Returns whether further heartbeats will begin the comparison, or begin or end a verdict. */
  public boolean isChanging() {
    return (asked > 0 && !differs) || (distance != null && isSame() == differs);
  }

  /** Returns the first index at which the follower reports a different result, or 0. */
  public long differsAt() {
    return differs ? asked : 0;
  }
}
