package io.pekkoraft.downing;

import java.util.List;

/**
 * The interface through which a {@link NodeAgent} observes and controls Pekko Cluster, and the
 * entities and singletons of its own node.
 */
public interface ClusterPort {

  /**
   * Whether this node can reach a Cluster member, according to its own failure detector and
   * remoting.
   */
  boolean reaches(ClusterNode member);

  /** Whether a Raft member in this process has failed, and so does not take part in its group. */
  default boolean hasFailedMember() {
    return false;
  }

  /** Returns the Raft groups that are known so far to have a member in this process. */
  default List<Majorities.Group> groups() {
    return List.of();
  }

  /** Whether the node's coordinated shutdown has begun. */
  default boolean isShuttingDown() {
    return false;
  }

  /** Whether too many messages are being held back in memory while this node has no lease. */
  default boolean isFull() {
    return false;
  }

  /** Marks a current Cluster member as down. The member may be this node. */
  void down(ClusterNode member);

  /**
   * Sends the entities and singletons of this node their stop messages.
   *
   * @param withinNanos the time after which the remaining actors are stopped by force
   */
  void stopWork(long withinNanos);

  /**
   * Returns true after a call of {@link #stopWork}, until the actors have stopped or the time limit
   * has passed.
   */
  default boolean isStopping() {
    return false;
  }

  /**
   * Returns true if any entity is alive, including one that was told to stop but is still in a
   * handler.
   */
  default boolean hasEntities() {
    return false;
  }

  /** Returns true if any Cluster Singleton is alive on this node. */
  default boolean hasSingletons() {
    return false;
  }

  /**
   * Whether an entity is still alive after the Cluster Sharding phase of the coordinated shutdown.
   */
  default boolean hasOverdueEntities() {
    return false;
  }

  /** Announces that a node has been expelled. The agent calls this once for each expulsion. */
  void expelled(Expulsion expulsion);
}
