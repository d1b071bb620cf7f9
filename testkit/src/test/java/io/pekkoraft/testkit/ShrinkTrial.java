package io.pekkoraft.testkit;

import io.pekkoraft.testkit.engine.Simulator;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Runs one seed for a mutation test, and shrinks the run if it fails. {@code Trial} loads this
 * class by name.
 */
public final class ShrinkTrial implements LongFunction<@Nullable String> {
  private static final long LIMIT_NANOS = TimeUnit.MINUTES.toNanos(9);

  private static void limit(Simulator simulation) {
    simulation.limitEvents(2_000_000);
  }

  /**
   * Returns null if the seed passes. Otherwise returns three tab-separated fields: the violated
   * invariant, the number of events in the shrunk run, and the invariant that a replay violates.
   */
  @Override
  public @Nullable String apply(long seed) {
    Shrinker.Failure found = Shrinker.failure(Plan.of(seed), ShrinkTrial::limit);
    if (found == null) {
      return null;
    }
    Shrinker.Failure shrunk = new Shrinker(found, ShrinkTrial::limit, LIMIT_NANOS).shrink();
    Shrinker.Failure again =
        Shrinker.failure(Plan.parse(shrunk.plan().toString()), ShrinkTrial::limit);
    return found.invariant()
        + "\t"
        + shrunk.events()
        + "\t"
        + (again == null ? "nothing" : again.invariant());
  }
}
