package io.pekkoraft.testkit;

import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Runs one seed of {@link IdentitySwarm} for a mutation test. {@code Trial} loads this class by
 * name.
 */
public final class IdentityTrial implements LongFunction<@Nullable String> {
  @Override
  public @Nullable String apply(long seed) {
    try {
      IdentitySwarm.run(seed, "a mutant, seed " + seed);
      return null;
    } catch (InvariantViolation violation) {
      return violation.invariant();
    } catch (RuntimeException | StackOverflowError thrown) {
      return "threw " + thrown.getClass().getSimpleName();
    }
  }
}
