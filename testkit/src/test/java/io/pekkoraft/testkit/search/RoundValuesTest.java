package io.pekkoraft.testkit.search;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** The values of a shrunk step have two digits, unless the failure needs more. */
class RoundValuesTest {
  private static final long SEED = 77;
  private static final String DRAWN = "network max-nanos=12345678 lost=0.0876543";

  /** Shrinks a run with one step, which fails whenever the step and the seed pass the predicate. */
  private static String shrunk(String action, BiPredicate<Long, ScriptStep> fails) {
    Function<Choices.Plan, RunResult> test =
        plan -> {
          List<Choice> steps = requireNonNull(plan.steps());
          boolean failed = steps.stream().anyMatch(it -> fails.test(plan.seed(), it.step()));
          return result(plan.seed(), failed, steps);
        };
    Choice drawn = new Choice(0, ScriptStep.parse("at 0 s: " + action), List.of());
    RunResult failed = result(SEED, true, List.of(drawn));
    RunResult best = new FailureShrinker(failed, test, any -> true, 100, null).shrink().run();
    return best.steps().get(0).step().action();
  }

  private static RunResult result(long seed, boolean failed, List<Choice> steps) {
    Throwable failure = failed ? new AssertionError() : null;
    return new RunResult(seed, failure, 0, "", List.of("faults("), steps, List.of());
  }

  @Test
  void a_value_with_an_exponent_is_rounded() {
    assertThat(shrunk("network lost=" + 0.000876543, (seed, step) -> true))
        .isEqualTo("network lost=0.00088");
  }

  @Test
  void other_seeds_are_tried_if_round_values_hide_the_failure() {
    assertThat(shrunk(DRAWN, (seed, step) -> seed == 2 || step.action().equals(DRAWN)))
        .isEqualTo("network max-nanos=12000000 lost=0.088");
  }

  @Test
  void a_value_that_the_failure_needs_does_not_keep_the_others_from_being_rounded() {
    assertThat(shrunk(DRAWN, (seed, step) -> step.whole("max-nanos") == 12_345_678))
        .isEqualTo("network max-nanos=12345678 lost=0.088");
  }
}
