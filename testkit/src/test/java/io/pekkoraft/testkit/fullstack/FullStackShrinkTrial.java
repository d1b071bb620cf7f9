package io.pekkoraft.testkit.fullstack;

import io.pekkoraft.testkit.fullstack.FullStackShrinker.Failure;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Runs one full-stack seed for a mutation test, and shrinks the run if it fails. The result has
 * five tab-separated fields: the violated invariant, the original plan, the shrunk plan, the number
 * of runs used, and the invariant that a replay violates.
 */
public final class FullStackShrinkTrial implements LongFunction<@Nullable String> {
  private static final long LIMIT_NANOS = TimeUnit.MINUTES.toNanos(2);

  @Override
  public @Nullable String apply(long seed) {
    return OwnLoader.run(() -> shrunk(FullStackPlan.of(seed)));
  }

  private static @Nullable String shrunk(FullStackPlan plan) {
    Failure found = FullStackShrinker.failure(plan, "");
    if (found == null) {
      return null;
    }
    int[] runs = new int[1];
    FullStackShrinker shrinker =
        new FullStackShrinker(
            found,
            smaller -> {
              runs[0]++;
              return FullStackShrinker.failure(smaller, "");
            },
            LIMIT_NANOS);
    String small = shrinker.shrink().plan().toString();
    Failure again = FullStackShrinker.failure(FullStackPlan.parse(small), "");
    return String.join(
        "\t",
        found.invariant(),
        plan.toString(),
        small,
        String.valueOf(runs[0]),
        again == null ? "nothing" : again.invariant());
  }
}
