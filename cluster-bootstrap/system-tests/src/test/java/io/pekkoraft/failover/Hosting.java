package io.pekkoraft.failover;

import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorRef;

/** One node's access to the singleton, implemented with pekko-raft or with Pekko Cluster. */
interface Hosting {

  /** Returns this node's proxy for the singleton. */
  ActorRef<String> proxy();

  /** Returns this node's view of the cluster. */
  CompletionStage<Standing> standing();

  /** Transfers the leadership to the given node, if the implementation supports that. */
  void handLeadershipTo(String node);

  /**
   * @param complete true if this node considers the cluster fully formed
   * @param leads true if this node is the leader of the Raft group or the Cluster
   * @param term the Raft term, or 0 without a Raft group
   */
  record Standing(boolean complete, boolean leads, long term) {}
}
