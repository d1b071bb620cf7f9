package io.pekkoraft.downing;

/** The actions of a {@link NodeAgent} on Pekko Cluster and on the work of its own node. */
public interface ClusterPort {

  /** Whether this node's own failure detector and remoting can reach a member. */
  boolean reaches(ClusterNode member);

  /** Whether this process has a member of some group that should take part, but does not. */
  default boolean hasFailedMember() {
    return false;
  }

  /** Marks a present member as down, which may be this node. */
  void down(ClusterNode member);

  /** Stops the shards and singletons of this node. */
  void stopWork();

  /** Announces an expulsion, once. */
  void expelled(Expulsion expulsion);
}
