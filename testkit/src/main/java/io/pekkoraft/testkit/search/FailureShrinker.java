package io.pekkoraft.testkit.search;

import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;

import java.math.BigDecimal;
import java.math.MathContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Runs a failed test with fewer and simpler steps, for as long as it fails in the same way. The
 * steps are the faults and message deliveries that the test kit chose. The shrinker then tries the
 * remaining steps with other seeds, to see whether they make a reliable regression test.
 *
 * <p>The search is bounded by its number of runs, and each run by its virtual time. So a busy
 * machine finds the same case as an idle one.
 */
public final class FailureShrinker {
  private static final int FEW_STEPS = 3;
  private static final int SEEDS = 10;
  private static final int LONGEST_SCRIPT = 20;

  /** The share of a time limit that is spent on removing steps. */
  private static final double REMOVING = 5.0 / 8;

  private static final long MILLI = 1_000_000;
  private static final long SECOND = 1_000 * MILLI;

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
  private final int mostRuns;
  private final @Nullable Duration timeLimit;
  private final long beganNanos = System.nanoTime();
  private final Set<List<Object>> tried = new HashSet<>();
  private int runs;

  /** The share of the limit that may have been used at the end of the present phase. */
  private double allowed;

  private RunResult best;

  /**
   * The number of additional seeds that are tried when a candidate list of steps does not fail with
   * the current seed.
   */
  private int otherSeeds;

  /**
   * @param mostRuns the number of runs for removing steps. Rounding their times and trying other
   *     seeds take some more
   * @param timeLimit the real time for everything, which replaces {@code mostRuns}, or null
   */
  public FailureShrinker(
      RunResult failed,
      Function<Choices.Plan, RunResult> test,
      Predicate<Throwable> isSameFailure,
      int mostRuns,
      @Nullable Duration timeLimit) {
    this.original = failed;
    this.best = failed;
    this.test = test;
    this.isSameFailure = isSameFailure;
    this.mostRuns = mostRuns;
    this.timeLimit = timeLimit;
  }

  public Shrunk shrink() {
    allowed = REMOVING;
    if (!adopt(original.steps())) {
      return new Shrunk(
          original,
          null,
          isSpent()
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
    // Removing a fault changes all later random delays, and who leads or runs a singleton. That
    // alone can make the failure disappear. So give up early, and try each fault by itself.
    allowed = REMOVING / 5;
    reduce();
    allowed = REMOVING * 3 / 5;
    tryEachFaultAlone(best.steps());
    if (best.steps().size() > FEW_STEPS) {
      tryEachFaultAlone(original.steps());
    }
    allowed = REMOVING;
    reduce();
    while (best.steps().size() > FEW_STEPS
        && otherSeeds < SEEDS
        && best.steps().stream().anyMatch(FailureShrinker::isFault)) {
      otherSeeds = 3 * otherSeeds + 1;
      tryEachFaultAlone(best.steps());
      reduce();
    }
    otherSeeds = 0;
    boolean finished = !isSpent();
    String advice;
    if (!finished && best.steps().size() > LONGEST_SCRIPT) {
      advice =
          verdict()
              + ", and then it reached its limit. To go on, replay the test with"
              + " -Draft.shrink.seconds="
              + Math.max(600, timeLimit == null ? 0 : 4 * timeLimit.toSeconds())
              + ".\n";
    } else {
      allowed = timeLimit == null ? Double.MAX_VALUE : used() + 1.0 / 8;
      round();
      allowed = timeLimit == null ? Double.MAX_VALUE : used() + 1.0 / 4;
      advice = advice(finished);
    }
    return new Shrunk(best, plan(best.seed(), best.steps(), nanos -> false), advice);
  }

  /**
   * Tries each fault as the only one, on each member in turn. Rare kinds of faults come first, so
   * that the many cuts of links do not use up the runs.
   */
  private void tryEachFaultAlone(List<Choice> steps) {
    List<Choice> faults = new ArrayList<>(steps.stream().filter(FailureShrinker::isFault).toList());
    Map<String, Long> counts =
        faults.stream().collect(groupingBy(fault -> fault.step().verb(), counting()));
    Collections.reverse(faults);
    faults.sort(Comparator.comparing(fault -> counts.getOrDefault(fault.step().verb(), 0L)));
    for (Choice fault : faults) {
      ScriptStep step = fault.step();
      String verb = step.verb().equals(FaultPeriod.CUT) ? FaultPeriod.ISOLATE : step.verb();
      boolean onMembers =
          verb.equals(FaultPeriod.ISOLATE)
              || (!step.targets().isEmpty() && fault.ranking().containsAll(step.targets()));
      List<ScriptStep> forms = new ArrayList<>(List.of(step));
      for (String member : onMembers ? fault.ranking() : List.<String>of()) {
        forms.add(
            new ScriptStep(step.atNanos(), step.forNanos(), verb, step.words())
                .withTargets(List.of(member)));
      }
      for (ScriptStep form : forms) {
        if (best.steps().size() <= 1 || adopt(List.of(fault.with(form)))) {
          return;
        }
      }
    }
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
          .map(member ->
              new ScriptStep(step.atNanos(), step.forNanos(), FaultPeriod.ISOLATE, List.of(member)))
          .toList();
    }
    return step.targets().stream().map(target -> step.withTargets(List.of(target))).toList();
  }

  /**
   * Gives the faults the roundest times and values with which the test still fails. The shift of
   * any time changes the later random delays, so a fault that resists gets other seeds too.
   */
  private void round() {
    long[] units = {SECOND, 100 * MILLI, 10 * MILLI, MILLI};
    simplify(step -> rounded(step, units));
    otherSeeds = 3;
    simplify(step -> rounded(step, MILLI).contains(step) ? List.of() : rounded(step, units));
    otherSeeds = 0;
    simplify(step -> rounded(step, MILLI / 10, MILLI / 100, MILLI / 1_000));
    otherSeeds = 3;
    simplify(step -> List.of(withRoundValues(step, index -> true)));
    otherSeeds = 0;
    int words = best.steps().stream().mapToInt(it -> it.step().words().size()).max().orElse(0);
    for (int word = 0; word < words; word++) {
      int only = word;
      simplify(step -> List.of(withRoundValues(step, index -> index == only)));
    }
  }

  private static ScriptStep withRoundValues(ScriptStep step, IntPredicate atIndex) {
    List<String> words = step.words();
    return step.with(
        IntStream.range(0, words.size())
            .mapToObj(i -> atIndex.test(i) ? withTwoDigits(words.get(i)) : words.get(i))
            .toList());
  }

  /** Returns the step with its start moved either way to each unit, and with a round length. */
  private static List<ScriptStep> rounded(ScriptStep step, long... units) {
    List<ScriptStep> forms = new ArrayList<>();
    for (long unit : units) {
      long earlier = step.atNanos() / unit * unit;
      for (long at : new long[] {earlier, roundedUp(step.atNanos(), unit)}) {
        for (long lengthUnit : new long[] {SECOND, unit}) {
          forms.add(step.during(at, roundedUp(step.forNanos(), lengthUnit)));
        }
      }
    }
    return forms;
  }

  private static long roundedUp(long nanos, long unit) {
    return nanos == ScriptStep.NONE ? nanos : (nanos + unit - 1) / unit * unit;
  }

  private static String withTwoDigits(String word) {
    int value = word.indexOf('=') + 1;
    return word.matches(".+=[\\d.]+(E-\\d+)?")
        ? word.substring(0, value)
            + new BigDecimal(word.substring(value)).round(new MathContext(2)).toPlainString()
        : word;
  }

  private boolean adopt(List<Choice> steps) {
    for (int other = 0; other <= otherSeeds && !isSpent(); other++) {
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
    runs++;
    long latestNanos = 2 * original.nanos() + 120 * SECOND;
    return test.apply(
        plan(seed, steps, nanos -> nanos > latestNanos || (timeLimit != null && isSpent())));
  }

  private static Choices.Plan plan(long seed, List<Choice> steps, LongPredicate abandoned) {
    return new Choices.Plan(seed, new OrderTree(seed), steps, abandoned);
  }

  private boolean fails(RunResult result) {
    Throwable failure = result.failure();
    return failure != null && isSameFailure.test(failure);
  }

  /** Returns the share of the limit that is used. */
  private double used() {
    return timeLimit == null
        ? REMOVING * runs / mostRuns
        : (System.nanoTime() - beganNanos) / Math.max(1, 1e9 * (double) timeLimit.toSeconds());
  }

  private boolean isSpent() {
    return used() >= allowed;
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
    for (long seed = 1; seeds < SEEDS && !isSpent(); seed++) {
      if (seed != best.seed()) {
        boolean name = fails(run(seed, best.steps()));
        boolean role = byRole.equals(best.steps()) ? name : fails(run(seed, byRole));
        if (!isSpent()) {
          seeds++;
          failedByName += name ? 1 : 0;
          failedByRole += role ? 1 : 0;
        }
      }
    }
    return verdict()
        + (finished ? "" : ", and then it reached its limit")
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
