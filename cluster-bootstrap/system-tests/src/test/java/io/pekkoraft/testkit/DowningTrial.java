package io.pekkoraft.testkit;

import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Runs a seed of {@link DowningSwarm} for a mutant, and returns the invariant that the run
 * violates, or null if the run passes.
 */
public final class DowningTrial implements LongFunction<@Nullable String> {
  @Override
  public @Nullable String apply(long seed) {
    try {
      DowningSwarm.run(seed);
      return null;
    } catch (InvariantViolation violation) {
      return violation.invariant();
    }
  }
}
