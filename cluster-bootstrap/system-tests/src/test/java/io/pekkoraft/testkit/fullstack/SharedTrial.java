package io.pekkoraft.testkit.fullstack;

import io.pekkoraft.testkit.InvariantViolation;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** Runs one seed of {@link SharedSwarm} for a mutation test. */
public final class SharedTrial implements LongFunction<@Nullable String> {
  @Override
  public @Nullable String apply(long seed) {
    return OwnLoader.run(() -> noticed(seed));
  }

  private static @Nullable String noticed(long seed) {
    try {
      SharedSwarm.run(seed, "a mutant, seed " + seed);
      return null;
    } catch (InvariantViolation violation) {
      return violation.invariant();
    } catch (AssertionError failure) {
      return String.valueOf(failure.getMessage()).lines().findFirst().orElse("");
    }
  }
}
