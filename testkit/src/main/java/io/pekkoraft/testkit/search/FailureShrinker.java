package io.pekkoraft.testkit.search;

import java.math.BigDecimal;
import java.math.MathContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Runs a failed test with fewer and simpler steps, for as long as it fails in the same way. The
 * steps are the faults and message deliveries that the test kit chose. The shrinker then tries the
 * remaining steps with other seeds, to see whether they make a reliable regression test.
 */
public final class FailureShrinker {
  private static final int FEW_STEPS = 3;
  private static final int SEEDS = 10;
  private static final long MILLI = 1_000_000;

  /**
   * The result of shrinking.
   *
   * @param plan the plan that repeats the run, or null if the failure could not be repeated
   * @param advice the paragraph of the failure report that shows the remaining steps as code for a
   *     regression test
   */
  public record Shrunk(RunResult run, Choices.@Nullable Plan plan, String advice) {}

  private final RunResult original;
  private final Function<Choices.Plan, RunResult> test;
  private final Predicate<Throwable> isSameFailure;
  private final long beganNanos = System.nanoTime();
  private final long limitNanos;
  private final Set<List<Object>> tried = new HashSet<>();
  private long allowedNanos;
  private RunResult best;

  /**
   * The number of additional seeds that are tried when a candidate list of steps does not fail with
   * the current seed.
   */
  private int otherSeeds;

  /**
   * @param limit the real time after which no further run begins
   */
  public FailureShrinker(
      RunResult failed,
      Function<Choices.Plan, RunResult> test,
      Predicate<Throwable> isSameFailure,
      Duration limit) {
    this.original = failed;
    this.best = failed;
    this.test = test;
    this.isSameFailure = isSameFailure;
    this.limitNanos = TimeUnit.NANOSECONDS.convert(limit);
    this.allowedNanos = limitNanos / 8 * 5; // the rest is for rounding times and trying other seeds
  }

  public Shrunk shrink() {
    if (!adopt(original.steps())) {
      return new Shrunk(
          original,
          null,
          isOutOfTime()
              ? "There was no time to shrink the failure; -Draft.shrink.seconds sets the limit.\n"
              : "The failure was not shrunk, because the test does not repeat itself with the same"
                  + " steps.\n"
                  + "Look for static state, threads, real time and random numbers without a"
                  + " seed.\n");
    }
    adopt(List.of());
    // Try each alternative, a long outage of one member, by itself. A failure from one long outage
    // depends less on the seed than a failure from several short faults that have to coincide.
    for (Choice alternative : original.alternatives()) {
      if (best.steps().size() > 1) {
        adopt(List.of(alternative));
      }
    }
    reduce();
    // Removing a fault changes all later random delays, which alone can make the failure disappear.
    // So try the removals again with other seeds.
    while (best.steps().size() > FEW_STEPS
        && otherSeeds < SEEDS
        && best.steps().stream().anyMatch(FailureShrinker::isFault)) {
      otherSeeds = 3 * otherSeeds + 1;
      reduce();
    }
    otherSeeds = 0;
    boolean finished = !isOutOfTime();
    allowedNanos = System.nanoTime() - beganNanos + limitNanos / 8;
    simplify(FailureShrinker::rounded);
    allowedNanos = System.nanoTime() - beganNanos + limitNanos / 4;
    return new Shrunk(best, plan(best.seed(), best.steps(), () -> false), advice(finished));
  }

  private void reduce() {
    int before;
    do {
      before = best.steps().size();
      // The cause is usually among the last steps, and runs with few faults are the quickest.
      int kept = 1;
      while (kept < before / 2 && !adopt(best.steps().subList(before - kept, before))) {
        kept *= 2;
      }
      DeltaDebugging.removeKinds(() -> best.steps(), choice -> choice.step().verb(), this::adopt);
      DeltaDebugging.removeBlocks(() -> best.steps(), this::adopt);
      simplify(FailureShrinker::withOneTarget);
    } while (best.steps().size() < before);
  }

  private static boolean isFault(Choice choice) {
    return choice.step().atNanos() != ScriptStep.NONE;
  }

  /** Replaces each fault by the first of its simpler forms with which the test still fails. */
  private void simplify(Function<ScriptStep, List<ScriptStep>> simpler) {
    for (int i = 0; i < best.steps().size(); i++) {
      Choice choice = best.steps().get(i);
      for (ScriptStep form :
          isFault(choice) ? simpler.apply(choice.step()) : List.<ScriptStep>of()) {
        List<Choice> steps = new ArrayList<>(best.steps());
        steps.set(i, choice.with(form));
        if (form.equals(choice.step()) || adopt(steps)) {
          break;
        }
      }
    }
  }

  /**
   * Returns the variants of a fault that have only one target. A cut of links becomes the isolation
   * of one member, which often makes other cuts unnecessary.
   */
  private static List<ScriptStep> withOneTarget(ScriptStep step) {
    if (step.verb().equals(FaultPeriod.CUT)) {
      return step.targets().stream()
          .flatMap(link -> ScriptStep.ends(link).stream())
          .map(
              member ->
                  new ScriptStep(
                      step.atNanos(), step.forNanos(), FaultPeriod.ISOLATE, List.of(member)))
          .toList();
    }
    return step.targets().stream().map(target -> step.withTargets(List.of(target))).toList();
  }

  private static List<ScriptStep> rounded(ScriptStep step) {
    List<ScriptStep> forms = new ArrayList<>();
    List<String> words = step.words().stream().map(FailureShrinker::withTwoDigits).toList();
    for (ScriptStep form : List.of(step.with(words), step)) {
      for (long unit : new long[] {1_000 * MILLI, 100 * MILLI, MILLI}) {
        long length =
            step.forNanos() == ScriptStep.NONE
                ? ScriptStep.NONE
                : (step.forNanos() + unit - 1) / unit * unit;
        forms.add(form.during(step.atNanos() / unit * unit, length));
      }
    }
    return forms;
  }

  private static String withTwoDigits(String word) {
    int value = word.indexOf('=') + 1;
    return word.matches(".+=[\\d.]+")
        ? word.substring(0, value)
            + new BigDecimal(word.substring(value)).round(new MathContext(2)).toPlainString()
        : word;
  }

  private boolean adopt(List<Choice> steps) {
    for (int other = 0; other <= otherSeeds && !isOutOfTime(); other++) {
      long seed = other == 0 ? best.seed() : other;
      if (tried.add(List.of(seed, steps))) {
        RunResult result = run(seed, steps);
        if (fails(result)) {
          best = result;
          return true;
        }
      }
    }
    return false;
  }

  private RunResult run(long seed, List<Choice> steps) {
    return test.apply(plan(seed, steps, this::isOutOfTime));
  }

  private static Choices.Plan plan(long seed, List<Choice> steps, BooleanSupplier outOfTime) {
    return new Choices.Plan(seed, new OrderTree(seed), steps, outOfTime);
  }

  private boolean fails(RunResult result) {
    Throwable failure = result.failure();
    return failure != null && isSameFailure.test(failure);
  }

  private boolean isOutOfTime() {
    return System.nanoTime() - beganNanos >= allowedNanos;
  }

  /**
   * Returns the advice for a regression test. Its steps identify members either by name or by role,
   * whichever form makes the test fail with more seeds.
   */
  private String advice(boolean finished) {
    List<Choice> byRole = best.steps().stream().map(Choice::byRole).toList();
    int seeds = 0;
    int failedByName = 0;
    int failedByRole = 0;
    for (long seed = 1; seeds < SEEDS && !isOutOfTime(); seed++) {
      if (seed != best.seed()) {
        boolean name = fails(run(seed, best.steps()));
        boolean role = byRole.equals(best.steps()) ? name : fails(run(seed, byRole));
        if (!isOutOfTime()) {
          seeds++;
          failedByName += name ? 1 : 0;
          failedByRole += role ? 1 : 0;
        }
      }
    }
    return verdict()
        + (finished ? "" : ", and then it ran out of time")
        + ". For a regression test, change the call to:\n"
        + best.code(failedByRole > failedByName ? byRole : best.steps())
        + "That test fails with seed "
        + best.seed()
        + (seeds == 0
            ? ""
            : ", and with "
                + Math.max(failedByName, failedByRole)
                + " of "
                + seeds
                + " other seeds")
        + ".\n";
  }

  private String verdict() {
    int steps = best.steps().size();
    if (steps == 0) {
      return "The test also fails without a fault, and with messages delivered in the order of"
          + " sending";
    }
    return steps == original.steps().size()
        ? "The kit has found no step to drop"
        : "The kit has shrunk its steps from " + original.steps().size() + " to " + steps;
  }
}
