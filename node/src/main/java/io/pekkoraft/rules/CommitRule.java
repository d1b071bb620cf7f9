package io.pekkoraft.rules;

import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.FlushNotice;
import io.pekkoraft.state.NodeState;
import java.util.function.ToLongFunction;
import org.apache.pekko.annotation.InternalApi;

/** Decides how far a member may advance the commit index (Raft 5.3, 5.4.2). */
@InternalApi
public final class CommitRule {
  private CommitRule() {}

  /**
   * @param durableMatch returns the last index of the leader's log that a voter has on disk. The
   *     leader's own disk counts like any other
   * @return the new commit index, or the current one if it cannot advance
   */
  public static long decide(NodeState leader, ToLongFunction<NodeId> durableMatch) {
    long reached = leader.configuration().reachedByMajority(durableMatch);
    // Only entries of the leader's own term are committed by counting copies; older ones follow
    // (Raft 5.4.2, figure 8).
    boolean ownTerm =
        reached > leader.commitIndex() && leader.log().termAt(reached) == leader.term();
    return ownTerm ? reached : leader.commitIndex();
  }

  /**
   * Applies the rule of {@link #decide} at a follower, when that follower and its leader together
   * form a majority. {@code FlushNotices} explains why that is safe.
   *
   * @param durableMatch the last index of the leader's log that the follower has on disk
   * @return the new commit index, or the current one if it cannot advance
   */
  public static long decideAtFollower(NodeState follower, FlushNotice notice, long durableMatch) {
    long onBothDisks = Math.min(notice.index(), durableMatch);
    boolean commits =
        onBothDisks > follower.commitIndex()
            && notice.term() == follower.term()
            && follower.log().termAt(onBothDisks) == follower.term();
    return commits ? onBothDisks : follower.commitIndex();
  }
}
