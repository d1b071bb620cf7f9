package io.pekkoraft.downing;

/**
 * One run of a process in a Pekko Cluster.
 *
 * @param address in the form {@code pekko://system@host:port}
 * @param uid the random number that Pekko draws at each start of the process. This number alone
 *     identifies the node
 */
public record ClusterNode(String address, long uid) {
  public ClusterNode {
    if (address.isEmpty() || uid == 0) {
      throw new IllegalArgumentException(
          "a node needs an address and a UID: " + address + "#" + uid);
    }
  }

  @Override
  public String toString() {
    return address + "#" + uid;
  }
}
