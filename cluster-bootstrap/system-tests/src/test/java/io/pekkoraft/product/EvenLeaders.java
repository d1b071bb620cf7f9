package io.pekkoraft.product;

import io.pekkoraft.log.Configuration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Checks, between the rounds of a {@link Run}, that leader balancing gives each process an equal
 * share of the leaders.
 */
final class EvenLeaders {
  /** After failed transfers, the balancer backs off from a process for up to 64 s. */
  private static final long LIMIT_NANOS = 70_000_000_000L;

  /** A set of groups that are balanced together. The journal's groups form separate pools. */
  private record Pool(boolean isJournal, List<Node> voters) {}

  private EvenLeaders() {}

  /**
   * Waits until the leaders are balanced, so that no leadership transfer disturbs later checks. The
   * groups must be healthy.
   */
  static void check(Run run) {
    if (!run.mix.has(Mix.Feature.SPREADING)) {
      return;
    }
    Map<Pool, List<Group>> pools = pools(run);
    long began = run.now();
    while (!pools.entrySet().stream().allMatch(one -> isEven(run, one.getKey(), one.getValue()))) {
      run.story.reached(Situation.LEADERS_UNEVEN);
      if (run.now() - began > LIMIT_NANOS) {
        run.fail(Invariant.LEADERS_SPREAD, "in one of " + pools + Membership.describe(run));
      }
      run.elapse(50);
    }
    run.story.reached(Situation.LEADERS_EVEN);
  }

  private static Map<Pool, List<Group>> pools(Run run) {
    Map<Pool, List<Group>> pools = new LinkedHashMap<>();
    for (Group group : run.mix.groupsAndPartitions()) {
      if (group != Group.COORDINATION) { // The coordination group is not balanced.
        boolean isJournal = group == Group.PLACEMENT || run.mix.partitions().contains(group);
        Pool pool = new Pool(isJournal, voters(run, group));
        pools.computeIfAbsent(pool, any -> new ArrayList<>()).add(group);
      }
    }
    return pools;
  }

  private static List<Node> voters(Run run, Group group) {
    List<Node> hosts =
        run.deployment.full().stream().filter(n -> n.process().hosts(group)).toList();
    Configuration members = hosts.get(0).process().status(group).configuration();
    return hosts.stream().filter(node -> members.isVoter(node.id)).toList();
  }

  private static boolean isEven(Run run, Pool pool, List<Group> groups) {
    List<@Nullable Node> leaders = new ArrayList<>();
    groups.forEach(group -> leaders.add(run.deployment.leader(group)));
    List<Integer> counts =
        pool.voters.stream().map(node -> Collections.frequency(leaders, node)).toList();
    return !leaders.contains(null) && Collections.max(counts) - Collections.min(counts) <= 1;
  }
}
