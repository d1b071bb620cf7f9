package io.pekkoraft.testkit;

import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Runs one seed of {@link FaultSwarm} for a mutation test. {@code Trial} loads this class by name.
 */
public final class SwarmTrial implements LongFunction<@Nullable String> {
  /** Stops a mutant that never terminates. A correct run needs far fewer events. */
  private static final long MAX_EVENTS = 2_000_000;

  @Override
  public @Nullable String apply(long seed) {
    try {
      FaultSwarm.run(
          seed, "a mutant, seed " + seed, simulation -> simulation.limitEvents(MAX_EVENTS));
      return null;
    } catch (InvariantViolation violation) {
      return violation.invariant();
    } catch (RuntimeException | StackOverflowError thrown) {
      return "threw " + thrown.getClass().getSimpleName();
    }
  }
}
