package io.pekkoraft.downing.actor;

import io.pekkoraft.downing.ArbiterPort.Sign;
import io.pekkoraft.downing.ClusterNode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/**
 * Derives the liveness of a node from the connection to its address. Boot ids distinguish
 * successive processes at one address.
 */
final class NodeLiveness {
  private final ToLongFunction<String> bootIdAt;
  private final Predicate<String> refuses;

  /**
   * For each admitted node (a Cluster node that the coordination group serves), the boot id of the
   * first process that answered at its address.
   */
  private final Map<ClusterNode, Long> bootIds = new HashMap<>();

  /**
   * @param bootIdAt gives the boot id of the process at an address, or 0 while no process answers
   *     there
   */
  NodeLiveness(ToLongFunction<String> bootIdAt, Predicate<String> refuses) {
    this.bootIdAt = bootIdAt;
    this.refuses = refuses;
  }

  /** Remembers the boot id of each node that answers for the first time. Call this periodically. */
  void observe(List<ClusterNode> admitted) {
    for (ClusterNode node : admitted) {
      long bootId = bootIdAt.applyAsLong(node.address());
      if (bootId != 0) {
        bootIds.putIfAbsent(node, bootId);
      }
    }
  }

  void forgetExcept(List<ClusterNode> admitted) {
    bootIds.keySet().retainAll(admitted);
  }

  Sign of(ClusterNode node) {
    long present = bootIdAt.applyAsLong(node.address());
    if (present == 0) {
      // A refused connection counts only if the given node has answered before. Otherwise the
      // refusal may just mean that an earlier process at its address has ended.
      return bootIds.containsKey(node) && refuses.test(node.address()) ? Sign.REFUSES : Sign.NONE;
    }
    return bootIds.getOrDefault(node, present) == present ? Sign.ANSWERS : Sign.REPLACED;
  }
}
