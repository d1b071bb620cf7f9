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

  /** The boot id of the process that first answered at the address of each admitted node. */
  private final Map<ClusterNode, Long> bootIds = new HashMap<>();

  /**
   * @param bootIdAt gives 0 while no process answers at an address
   */
  NodeLiveness(ToLongFunction<String> bootIdAt, Predicate<String> refuses) {
    this.bootIdAt = bootIdAt;
    this.refuses = refuses;
  }

  /** To be called at every interval. */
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
