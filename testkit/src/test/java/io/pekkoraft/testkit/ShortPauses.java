package io.pekkoraft.testkit;

import io.pekkoraft.testkit.engine.SimulatedMember;
import io.pekkoraft.testkit.engine.Simulator;
import java.util.SplittableRandom;

/**
 * Pauses members repeatedly and independently, as garbage collection does. Messages and timers wait
 * until the pause ends.
 */
final class ShortPauses {
  private static final long NANOS_PER_MS = 1_000_000;

  /** The time that the network threads need to catch up after a pause. */
  private static final long UNREAD_NANOS = 3 * NANOS_PER_MS;

  private final Simulator simulation;
  private final SplittableRandom random;
  private final long shortestMillis;
  private final long longestMillis;
  private final long gapMillis;

  /**
   * @param gapMillis the longest time between two pauses of a member
   */
  ShortPauses(
      Simulator simulation,
      SplittableRandom random,
      long shortestMillis,
      long longestMillis,
      long gapMillis) {
    this.simulation = simulation;
    this.random = random;
    this.shortestMillis = shortestMillis;
    this.longestMillis = longestMillis;
    this.gapMillis = gapMillis;
  }

  void begin() {
    simulation.nodes().forEach(this::later);
  }

  private void later(SimulatedMember node) {
    simulation.schedule(random.nextLong(1, gapMillis) * NANOS_PER_MS, () -> pause(node));
  }

  private void pause(SimulatedMember node) {
    node.pause();
    long nanos = random.nextLong(shortestMillis, longestMillis) * NANOS_PER_MS;
    simulation.schedule(
        nanos,
        () -> {
          node.resume(UNREAD_NANOS);
          later(node);
        });
  }
}
