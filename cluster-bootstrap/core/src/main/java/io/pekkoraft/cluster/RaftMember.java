package io.pekkoraft.cluster;

import io.pekkoraft.annotation.StableApi;
import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.cluster.formation.Identity;
import org.apache.pekko.annotation.DoNotInherit;

/**
 * This process's member of a group, as returned by {@link PekkoRaft#start}. Until the group has
 * formed, requests are refused with a reason that says what is missing. The member is thread-safe.
 */
@StableApi
@DoNotInherit
public interface RaftMember extends RaftGroup {

  /**
   * Returns the identity of this member. The cluster name and the node id come from the
   * configuration, and the incarnation comes from the data directory.
   */
  Identity identity();

  /**
   * Returns a human-readable reason why this member is not running yet or has stopped, or an empty
   * string while it runs.
   */
  String whyNotStarted();
}
