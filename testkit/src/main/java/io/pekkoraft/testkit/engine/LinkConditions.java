package io.pekkoraft.testkit.engine;

import java.util.SplittableRandom;

/**
 * The loss, duplication and delay of messages on a one-way link.
 *
 * @param drop the probability that a message is lost
 * @param duplicate the probability that a message is duplicated. With the same probability, a
 *     duplicated message is also delivered a third time
 * @param reorder whether messages may overtake each other
 * @param tail the probability of an additional delay of up to {@code tailNanos}
 */
public record LinkConditions(
    double drop,
    double duplicate,
    boolean reorder,
    long minDelayNanos,
    long maxDelayNanos,
    double tail,
    long tailNanos) {
  private static final long NANOS_PER_MS = 1_000_000;
  private static final long LATEST_NANOS = 10_000 * NANOS_PER_MS;

  /** A healthy link. */
  public static final LinkConditions CALM =
      new LinkConditions(0, 0, false, NANOS_PER_MS / 2, 5 * NANOS_PER_MS, 0, 0);

  /** Nothing arrives, as when a queue overflows. */
  public static final LinkConditions LOST =
      new LinkConditions(1, 0, false, NANOS_PER_MS / 2, NANOS_PER_MS, 0, 0);

  /**
   * Returns random conditions: up to 30% loss, up to 50% duplicates, and delays of up to 400 ms
   * with outliers of up to 10 s.
   */
  public static LinkConditions any(SplittableRandom random) {
    double drop = random.nextInt(3) == 0 ? random.nextDouble() * 0.3 : 0;
    double duplicate = random.nextInt(3) == 0 ? random.nextDouble() * 0.5 : 0;
    boolean reorder = random.nextBoolean();
    long max =
        random.nextLong(
            2 * NANOS_PER_MS, random.nextBoolean() ? 20 * NANOS_PER_MS : 400 * NANOS_PER_MS);
    double tail = reorder && random.nextInt(3) == 0 ? random.nextDouble() * 0.05 : 0;
    return new LinkConditions(drop, duplicate, reorder, NANOS_PER_MS / 2, max, tail, LATEST_NANOS);
  }
}
