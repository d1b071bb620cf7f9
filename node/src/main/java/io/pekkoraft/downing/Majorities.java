package io.pekkoraft.downing;

import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.NodeId;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The processes that the groups need, by address. An expelled node ends, and its members with it.
 *
 * @param groups the members of each group, with their present addresses
 * @param running the processes that are known to run
 */
public record Majorities(List<Configuration> groups, Set<String> running) {

  boolean isVoter(ClusterNode node) {
    return groups.stream().anyMatch(group -> !votersAt(group, node.address()::equals).isEmpty());
  }

  /** Whether each group that has a voter among these nodes has a majority without them. */
  boolean canSpare(Collection<ClusterNode> nodes) {
    Set<String> lost = nodes.stream().map(ClusterNode::address).collect(Collectors.toSet());
    for (Configuration group : groups) {
      List<NodeId> left = votersAt(group, one -> running.contains(one) && !lost.contains(one));
      if (!votersAt(group, lost::contains).isEmpty() && !group.isMajority(left::contains)) {
        return false;
      }
    }
    return true;
  }

  private static List<NodeId> votersAt(Configuration group, Predicate<String> address) {
    return group.members().stream()
        .filter(one -> address.test(one.address()))
        .map(one -> one.id())
        .filter(group::isVoter)
        .toList();
  }
}
