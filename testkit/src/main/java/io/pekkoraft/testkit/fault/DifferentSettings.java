package io.pekkoraft.testkit.fault;

import io.pekkoraft.role.NodeSettings;
import io.pekkoraft.testkit.engine.SimulatedMember;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Function;

/**
 * Gives each member a random election timeout and heartbeat interval, and chooses new values at
 * some of its restarts. This simulates a rolling change of the configuration. No member's election
 * timeout exceeds the one in the group's settings.
 */
public final class DifferentSettings implements Function<SimulatedMember, NodeSettings> {
  private static final int SHORTEST = 5;

  private final NodeSettings group;
  private final SplittableRandom random;
  private final Map<SimulatedMember, NodeSettings> present = new HashMap<>();

  public DifferentSettings(NodeSettings group, SplittableRandom random) {
    this.group = group;
    this.random = random;
  }

  @Override
  public NodeSettings apply(SimulatedMember node) {
    NodeSettings before = present.get(node);
    NodeSettings next = before == null || random.nextInt(3) == 0 ? draw() : before;
    present.put(node, next);
    return next;
  }

  private NodeSettings draw() {
    Duration longest = group.electionTimeout();
    if (random.nextInt(3) == 0) {
      return group;
    }
    long timeout = random.nextLong(longest.toNanos() / SHORTEST, longest.toNanos());
    long heartbeat = random.nextLong(timeout / 10, timeout / 3);
    return group.with(Duration.ofNanos(heartbeat), Duration.ofNanos(timeout));
  }
}
