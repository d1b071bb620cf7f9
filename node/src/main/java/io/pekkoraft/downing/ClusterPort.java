package io.pekkoraft.downing;

import java.util.List;

/** The actions of a {@link NodeAgent} on Pekko Cluster and on the work of its own node. */
public interface ClusterPort {

  /** Whether this node's own failure detector and remoting can reach a member. */
  boolean reaches(ClusterNode member);

  /** Whether this process has a member of some group that should take part, but does not. */
  default boolean hasFailedMember() {
    return false;
  }

  /** The groups that have a member in this process, as far as they are known yet. */
  default List<Majorities.Group> groups() {
    return List.of();
  }

  /** Whether the node's coordinated shutdown has begun. */
  default boolean isShuttingDown() {
    return false;
  }

  /** Whether more messages wait behind the closed gate than the heap should hold. */
  default boolean isFull() {
    return false;
  }

  /** Marks a present member as down, which may be this node. */
  void down(ClusterNode member);

  /**
   * Sends the entities and singletons of this node their stop messages.
   *
   * @param withinNanos the time after which the remaining actors are stopped by force
   */
  void stopWork(long withinNanos);

  /** Returns true until the actors of {@link #stopWork} have stopped or its timeout has passed. */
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

  /** Whether some entity has outlasted Sharding's phase of the shutdown. */
  default boolean hasOverdueEntities() {
    return false;
  }

  /** Announces an expulsion, once. */
  void expelled(Expulsion expulsion);
}
