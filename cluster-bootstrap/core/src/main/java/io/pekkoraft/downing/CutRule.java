package io.pekkoraft.downing;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.List;
import java.util.Set;

/**
 * Chooses the fewest nodes to expel so that the rest are fully connected: a minimum vertex cover of
 * the broken links, found by branch and bound. Among equally small choices it takes the one with
 * the fewest voters, and then the one with the youngest nodes.
 *
 * <p>Nodes without a lease do no work, so expelling any number of them is preferred to expelling
 * one running node.
 *
 * <p>Every Raft group must keep a majority without the chosen nodes. The rule does not count on a
 * chosen node transferring its leadership before it is expelled, because the broken links may
 * prevent the transfer.
 */
final class CutRule {
  /** The problem is NP-hard, so the search returns its best result after this many steps. */
  private static final int MAX_STEPS = 5_000;

  private static final long RUNNING_COST = 1L << 50;
  private static final long NODE_COST = 1L << 38;
  private static final long VOTER_COST = 1L << 26;

  /** The first node cannot reach the second. */
  record Link(ClusterNode from, ClusterNode to) {}

  private final List<ClusterNode> nodes;
  private final Majorities majorities;
  private final List<BitSet> cutFrom = new ArrayList<>();
  private final long[] costs;
  private List<ClusterNode> best = List.of();
  private long bestCost = Long.MAX_VALUE;
  private int steps;

  private CutRule(
      List<ClusterNode> nodes,
      Set<ClusterNode> withoutLease,
      Collection<Link> broken,
      Majorities majorities) {
    this.nodes = nodes;
    this.majorities = majorities;
    costs = new long[nodes.size()];
    for (int i = 0; i < costs.length; i++) {
      cutFrom.add(new BitSet());
      costs[i] = NODE_COST + (majorities.isVoter(nodes.get(i)) ? VOTER_COST : 0) + costs.length - i;
      costs[i] += withoutLease.contains(nodes.get(i)) ? 0 : RUNNING_COST;
    }
    for (Link link : broken) {
      int from = nodes.indexOf(link.from());
      int to = nodes.indexOf(link.to());
      cutFrom.get(from).set(to);
      cutFrom.get(to).set(from);
    }
  }

  /**
   * @param nodes the candidates, oldest first, including both ends of each link
   * @return the nodes to expel, or an empty list if every choice would cost a group its majority
   */
  static List<ClusterNode> fewest(
      List<ClusterNode> nodes,
      Set<ClusterNode> withoutLease,
      Collection<Link> broken,
      Majorities majorities) {
    CutRule rule = new CutRule(nodes, withoutLease, broken, majorities);
    rule.search(new BitSet());
    return rule.best;
  }

  private void search(BitSet chosen) {
    long cost = chosen.stream().mapToLong(i -> costs[i]).sum();
    if (++steps > MAX_STEPS || cost + leastFurtherCost(chosen) >= bestCost) {
      return;
    }
    List<ClusterNode> choice = chosen.stream().mapToObj(nodes::get).toList();
    if (!majorities.canSpare(choice)) {
      return;
    }
    int next = next(chosen);
    if (next < 0) {
      best = choice;
      bestCost = cost;
      return;
    }
    // Expel either this node, or all nodes to which its links are broken.
    BitSet withNode = (BitSet) chosen.clone();
    withNode.set(next);
    search(withNode);
    BitSet withOthers = (BitSet) chosen.clone();
    withOthers.or(cutFrom.get(next));
    search(withOthers);
  }

  /**
   * Returns the remaining node with the most broken links, or -1 if the remaining nodes are fully
   * connected.
   */
  private int next(BitSet chosen) {
    int worst = -1;
    int most = 0;
    for (int i = chosen.nextClearBit(0); i < costs.length; i = chosen.nextClearBit(i + 1)) {
      int links = remaining(i, chosen).cardinality();
      if (links > most) {
        worst = i;
        most = links;
      }
    }
    return worst;
  }

  /**
   * Returns a lower bound of the remaining cost. It picks broken links that have no node in common,
   * because each such link needs its own expulsion.
   */
  private long leastFurtherCost(BitSet chosen) {
    BitSet used = (BitSet) chosen.clone();
    long cost = 0;
    for (int i = used.nextClearBit(0); i < costs.length; i = used.nextClearBit(i + 1)) {
      int other = remaining(i, used).nextSetBit(0);
      if (other >= 0) {
        used.set(i);
        used.set(other);
        cost += Math.min(costs[i], costs[other]);
      }
    }
    return cost;
  }

  private BitSet remaining(int node, BitSet without) {
    BitSet others = (BitSet) cutFrom.get(node).clone();
    others.andNot(without);
    return others;
  }
}
