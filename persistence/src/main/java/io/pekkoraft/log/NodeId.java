package io.pekkoraft.log;

import io.pekkoraft.annotation.StableApi;

/**
 * The name of a member. The operator chooses it; it is unique in the cluster and independent of the
 * member's address.
 *
 * @param value 1 to 64 of the characters {@code A-Z a-z 0-9 . _ -}
 */
@StableApi
public record NodeId(String value) implements Comparable<NodeId> {

  /**
   * Validates the name.
   *
   * @throws IllegalArgumentException if {@code value} is not a valid name
   */
  public NodeId {
    NameRules.check("node id", value);
  }

  public static NodeId of(String value) {
    return new NodeId(value);
  }

  @Override
  public int compareTo(NodeId other) {
    return value.compareTo(other.value);
  }

  @Override
  public String toString() {
    return value;
  }
}
