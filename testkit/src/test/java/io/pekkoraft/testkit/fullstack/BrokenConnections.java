package io.pekkoraft.testkit.fullstack;

import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Breaks connections between processes, or silently drops their traffic in one or both directions,
 * as a firewall does after losing its state. The processes must reconnect.
 */
final class BrokenConnections {
  private final FullStackFaults faults;
  private final FullStackCluster cluster;
  private final FullStackPlan plan;
  private final SplittableRandom random;

  BrokenConnections(
      FullStackFaults faults,
      FullStackCluster cluster,
      FullStackPlan plan,
      SplittableRandom random) {
    this.faults = faults;
    this.cluster = cluster;
    this.plan = plan;
    this.random = random;
  }

  void begin() {
    if (plan.has(FullStackFault.BROKEN_CONNECTION)) {
      next();
    }
  }

  private void next() {
    faults.later(
        Duration.ofMillis(random.nextLong(100, 3_000)),
        () -> {
          breakOne();
          next();
        });
  }

  private void breakOne() {
    List<String> names = cluster.names();
    String one = names.get(random.nextInt(names.size()));
    List<String> others = cluster.others(one);
    String other = others.get(random.nextInt(others.size()));
    Network network = cluster.world().network();
    int how = random.nextInt(3);
    if (how == 0) {
      network.breakConnections(one, other);
    } else {
      network.silence(one, other);
      if (how == 1) {
        network.silence(other, one);
      }
    }
    faults.count(FullStackFault.BROKEN_CONNECTION);
  }
}
