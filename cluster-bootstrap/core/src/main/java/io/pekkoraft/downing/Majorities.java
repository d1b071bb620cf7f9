package io.pekkoraft.downing;

import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.Member;
import io.pekkoraft.log.NodeId;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether the Raft groups would keep their majorities without certain Cluster nodes. This
 * matters because expelling a node also stops the Raft members in its process.
 *
 * @param running the addresses of the processes that are known to be running
 */
public record Majorities(List<Group> groups, Set<String> running) {

  /**
   * One process's view of a group.
   *
   * @param configuration the members, with their present addresses
   * @param leader null if it is unknown
   */
  public record Group(Configuration configuration, @Nullable NodeId leader) {

    /**
     * Creates a view with only the data that affects a majority. The views of many groups are then
     * equal, and can be deduplicated.
     */
    public static Group of(Configuration configuration, @Nullable NodeId leader) {
      List<Member> voters =
          configuration.members().stream()
              .filter(one -> configuration.isStayingVoter(one.id()))
              .toList();
      return new Group(
          new Configuration(plain(voters), plain(configuration.outgoing()), List.of()),
          configuration.members().stream().anyMatch(Member::witness) ? leader : null);
    }

    private static List<Member> plain(List<Member> members) {
      return members.stream()
          .map(one -> new Member(one.id(), 1, one.address(), one.witness()))
          .toList();
    }

    /**
     * Returns true if these voters can elect a leader. Witnesses count only if the current leader
     * is among the voters. Any other candidate may lack entries that a witness has, and would then
     * not get the witness's vote.
     */
    private boolean worksWith(List<NodeId> voters) {
      boolean keepsLeader = leader != null && voters.contains(leader);
      return configuration.isMajority(
          id -> voters.contains(id) && (keepsLeader || !configuration.isWitness(id)));
    }

    private List<NodeId> votersAt(Predicate<String> address) {
      return configuration.members().stream()
          .filter(one -> address.test(one.address()))
          .map(one -> one.id())
          .filter(configuration::isVoter)
          .toList();
    }
  }

  /**
   * Merges the views of several processes. A member that is cut off knows no leader, and without a
   * known leader witnesses do not count towards a majority. So a view that lacks a leader is
   * dropped if a better one exists. That is the case if another process has groups with the same
   * configuration, and knows the leader of each of those groups.
   *
   * @param views the groups of each process
   */
  static List<Group> merge(List<List<Group>> views) {
    Set<Configuration> led = new HashSet<>();
    for (List<Group> view : views) {
      view.stream()
          .filter(group -> group.leader() != null)
          .map(Group::configuration)
          .filter(members -> !view.contains(new Group(members, null)))
          .forEach(led::add);
    }
    return views.stream()
        .flatMap(List::stream)
        .filter(group -> group.leader() != null || !led.contains(group.configuration()))
        .distinct()
        .toList();
  }

  boolean isVoter(ClusterNode node) {
    return groups.stream().anyMatch(group -> !group.votersAt(node.address()::equals).isEmpty());
  }

  /** Returns true if the nodes include a majority of the voters of some group. */
  boolean areMostVoters(Collection<ClusterNode> nodes) {
    Set<String> addresses = nodes.stream().map(ClusterNode::address).collect(Collectors.toSet());
    return groups.stream()
        .anyMatch(group ->
            group.configuration().isMajority(group.votersAt(addresses::contains)::contains));
  }

  /**
   * Returns true if every group with a voter on the given nodes can still elect a leader without
   * those nodes.
   */
  boolean canSpare(Collection<ClusterNode> nodes) {
    Set<String> lost = nodes.stream().map(ClusterNode::address).collect(Collectors.toSet());
    for (Group group : groups) {
      List<NodeId> left = group.votersAt(one -> running.contains(one) && !lost.contains(one));
      if (!group.votersAt(lost::contains).isEmpty() && !group.worksWith(left)) {
        return false;
      }
    }
    return true;
  }
}
