package io.pekkoraft.downing;

import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.Member;
import io.pekkoraft.log.NodeId;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The processes that the groups need, by address. An expelled node ends, and its members with it.
 *
 * @param running the processes that are known to run
 */
public record Majorities(List<Group> groups, Set<String> running) {

  /**
   * Processes of which a majority has to run. Groups with the same voters have equal values.
   *
   * @param leader empty if it is unknown, or if there are no witnesses
   */
  public record Group(List<String> voters, List<String> witnesses, String leader) {

    /**
     * Returns two values for a joint configuration.
     *
     * @param configuration the members, with their present addresses
     */
    public static List<Group> of(Configuration configuration, @Nullable NodeId leader) {
      Member leading = leader == null ? null : configuration.member(leader);
      return Stream.of(configuration.voters(), configuration.outgoing())
          .filter(voters -> !voters.isEmpty())
          .map(voters -> of(voters, leading))
          .toList();
    }

    private static Group of(List<Member> voters, @Nullable Member leader) {
      List<String> witnesses =
          voters.stream().filter(Member::witness).map(Member::address).toList();
      return new Group(
          voters.stream().map(Member::address).toList(),
          witnesses,
          leader == null || witnesses.isEmpty() ? "" : leader.address());
    }

    /**
     * A witness votes for no member that lacks one of its entries, and only the leader is sure to
     * have them all. So witnesses count only if the leader stays.
     */
    private boolean worksWith(Predicate<String> stays) {
      boolean keepsLeader = !leader.isEmpty() && stays.test(leader);
      long votes =
          voters.stream()
              .filter(stays)
              .filter(one -> keepsLeader || !witnesses.contains(one))
              .count();
      return votes > voters.size() / 2;
    }
  }

  boolean isVoter(ClusterNode node) {
    return groups.stream().anyMatch(group -> group.voters().contains(node.address()));
  }

  /** Whether each group that has a voter among these nodes can have a leader without them. */
  boolean canSpare(Collection<ClusterNode> nodes) {
    Set<String> lost = nodes.stream().map(ClusterNode::address).collect(Collectors.toSet());
    return groups.stream()
        .filter(group -> group.voters().stream().anyMatch(lost::contains))
        .allMatch(group -> group.worksWith(one -> running.contains(one) && !lost.contains(one)));
  }
}
