package io.pekkoraft.testkit.search;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The message delivery orders that the runs of one test have tried. Each node is a choice, and each
 * run is a path from the root to a leaf.
 *
 * <p>A run enters only branches that still have an untried leaf. So no order runs twice, and the
 * search is complete when the root has no such branch left. A run chooses among those branches at
 * random, so even a search that stops early has sampled all parts of the tree. This works only for
 * a deterministic test: each visit to a node has to find the same options at the same virtual time.
 */
public final class OrderTree {
  /** Reports a test whose orders cannot be enumerated. */
  static final class Unsearchable extends AssertionError {
    private static final long serialVersionUID = 1L;

    Unsearchable(String reason) {
      super(reason);
    }
  }

  private static final int MOST_NAMED = 5;

  private static final class Node {
    final Map<Integer, Node> children = new HashMap<>(2);
    int options;
    int optionsHash;
    long nanos;
    boolean finished;

    int[] open() {
      return IntStream.range(0, options)
          .filter(i -> !children.containsKey(i) || !children.get(i).finished)
          .toArray();
    }
  }

  private final SplittableRandom random;
  private final Node root = new Node();
  private final Deque<Node> path = new ArrayDeque<>(List.of(root));
  private final Set<String> overlooked = new LinkedHashSet<>();
  private final Set<String> unordered = new LinkedHashSet<>();
  private int runs;
  private int excluded;
  private int limit;

  /**
   * The probability that this run chooses at random whether a message is delivered, lost or
   * duplicated. Otherwise delivery is preferred. The probability varies between runs, because some
   * bugs appear only if most messages arrive normally.
   */
  private double faultShare;

  OrderTree(long seed) {
    random = new SplittableRandom(seed);
  }

  void allow(int orders) {
    limit = Math.max(limit, orders);
  }

  /** Returns the number of orders that have passed. */
  public int runs() {
    return runs;
  }

  /**
   * Chooses the next step, and returns its index in {@code options}. The first run always takes the
   * first option.
   */
  int chooseStep(List<String> options, long nowNanos) {
    return choose(options, nowNanos, runs > 0);
  }

  /**
   * Chooses whether a message is delivered, lost or duplicated. Unlike {@link #chooseStep}, it
   * prefers the first option, which is normal delivery.
   */
  int chooseFate(List<String> options, long nowNanos) {
    return choose(options, nowNanos, random.nextDouble() < faultShare);
  }

  private int choose(List<String> options, long nowNanos, boolean atRandom) {
    Node node = path.getLast();
    if (node.options > 0 && (node.optionsHash != options.hashCode() || node.nanos != nowNanos)) {
      throw differs(node, "has " + options + " at " + Story.seconds(nowNanos));
    }
    node.options = options.size();
    node.optionsHash = options.hashCode();
    node.nanos = nowNanos;
    int[] open = node.open();
    int chosen = open[atRandom ? random.nextInt(open.length) : 0];
    path.add(node.children.computeIfAbsent(chosen, i -> new Node()));
    return chosen;
  }

  void checkEnd() {
    if (path.getLast().options > 0) {
      throw differs(path.getLast(), "has none");
    }
  }

  private static Unsearchable differs(Node node, String now) {
    return new Unsearchable(
        "The test does not repeat itself, so its orders cannot be enumerated.\n"
            + "After the same steps, an earlier run had "
            + node.options
            + " options at "
            + Story.seconds(node.nanos)
            + ", but this run "
            + now
            + ".\nLook for static state, threads, real time and random numbers without a seed.");
  }

  /** Notes that a failed JUnit assumption has ended this run. */
  public void exclude() {
    excluded++;
  }

  /** Ends a run that has passed, and returns whether another order should run. */
  public boolean next() {
    runs++;
    while (!path.isEmpty()) {
      Node node = path.removeLast();
      node.finished = node.open().length == 0;
    }
    path.add(root);
    faultShare = random.nextDouble();
    return !root.finished && runs < limit;
  }

  /** Returns whether any run of the test has made a choice in this tree. */
  public boolean isUsed() {
    return root.options > 0;
  }

  /** Adds what a run that has passed has left out. */
  void passed(Oversights run) {
    overlooked.addAll(run.notes());
    unordered.addAll(run.unordered());
  }

  /** Returns whether the {@link #summary} has anything to say. */
  public boolean hasSummary() {
    return isUsed() || !overlooked.isEmpty();
  }

  /**
   * Says how many orders have passed, whether there are others, and what the kit has overlooked.
   */
  public String summary() {
    StringBuilder text = new StringBuilder(isUsed() ? count() : "passed");
    if (!unordered.isEmpty()) {
      text.append("\n  The search could not reorder ").append(some(unordered, ", ")).append('.');
    }
    if (!overlooked.isEmpty()) {
      text.append("\n  The kit has overlooked that ")
          .append(some(overlooked, ",\n  and that "))
          .append('.');
    }
    return text.toString();
  }

  private static String some(Set<String> all, String separator) {
    return all.stream().limit(MOST_NAMED).collect(Collectors.joining(separator))
        + (all.size() > MOST_NAMED ? ", and " + (all.size() - MOST_NAMED) + " more" : "");
  }

  private String count() {
    String except =
        excluded == 0 ? "" : ", except for " + excluded + " that an assumption has excluded";
    if (!root.finished) {
      return "passed in a random sample of "
          + runs
          + " orders"
          + except
          + "; there are more, so raise atMost to try them";
    }
    if (unordered.isEmpty()) {
      return (runs == 1 ? "passed in its only order" : "passed in all " + runs + " orders")
          + except;
    }
    return "passed in "
        + runs
        + (runs == 1 ? " order" : " orders")
        + except
        + "; there may be more";
  }
}
