package io.pekkoraft.testkit.fullstack;

import io.pekkoraft.testkit.InvariantViolation;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Runs one seed of {@link FullStackSwarm} for a mutation test. {@code Trial} loads this class by
 * name.
 */
public final class FullStackTrial implements LongFunction<@Nullable String> {
  @Override
  public @Nullable String apply(long seed) {
    return OwnLoader.run(() -> noticed(seed));
  }

  private static @Nullable String noticed(long seed) {
    try {
      FullStackSwarm.run(FullStackPlan.of(seed), "a mutant, seed " + seed);
      return null;
    } catch (InvariantViolation violation) {
      return violation.invariant();
    } catch (AssertionError failure) {
      // Usually a history that is not linearizable.
      return String.valueOf(failure.getMessage()).lines().findFirst().orElse("");
    } catch (RuntimeException | StackOverflowError thrown) {
      return "threw " + thrown.getClass().getSimpleName();
    }
  }
}
