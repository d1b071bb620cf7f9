package io.pekkoraft.testkit.fullstack;

import io.pekkoraft.testkit.InvariantViolation;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs one seed of {@link FullStackSwarm} for a mutation test. {@code Trial} loads this class by
 * name.
 */
public final class FullStackTrial implements LongFunction<@Nullable String> {
  @Override
  public @Nullable String apply(long seed) {
    return inOwnLoader(() -> noticed(seed));
  }

  /** Sets the context class loader, so that Pekko loads the mutant's classes by name. */
  static @Nullable String inOwnLoader(Supplier<@Nullable String> trial) {
    Thread thread = Thread.currentThread();
    ClassLoader before = thread.getContextClassLoader();
    thread.setContextClassLoader(FullStackTrial.class.getClassLoader());
    try {
      return trial.get();
    } finally {
      thread.setContextClassLoader(before);
    }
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
