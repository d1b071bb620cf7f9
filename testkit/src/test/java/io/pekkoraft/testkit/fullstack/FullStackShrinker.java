package io.pekkoraft.testkit.fullstack;

import io.pekkoraft.testkit.InvariantViolation;
import io.pekkoraft.testkit.search.DeltaDebugging;
import java.util.EnumSet;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Shrinks a failing plan. It removes kinds of faults and clients, and shortens the run, as long as
 * the same invariant is still violated. Any change gives a different run, so each smaller plan gets
 * several attempts to fail.
 */
final class FullStackShrinker {
  private static final int CHANCES = 3;

  /**
   * A failed run.
   *
   * @param invariant the name of the violated invariant
   * @param report the full failure message
   */
  record Failure(FullStackPlan plan, String invariant, String report) {}

  private final Function<FullStackPlan, @Nullable Failure> run;
  private final long endNanos;
  private Failure best;

  /**
   * @param run runs a plan, as {@link #failure} does
   * @param limitNanos the limit in real time. When it has passed, the smallest failure found so far
   *     is returned
   */
  FullStackShrinker(
      Failure failure, Function<FullStackPlan, @Nullable Failure> run, long limitNanos) {
    this.best = failure;
    this.run = run;
    this.endNanos = System.nanoTime() + limitNanos;
  }

  /**
   * Runs a plan.
   *
   * @return null if it does not fail
   */
  static @Nullable Failure failure(FullStackPlan plan, String replay) {
    try {
      FullStackSwarm.run(plan, replay);
      return null;
    } catch (InvariantViolation violation) {
      return new Failure(plan, violation.invariant(), String.valueOf(violation.getMessage()));
    } catch (AssertionError | RuntimeException thrown) {
      String report = String.valueOf(thrown.getMessage());
      // Strip names and numbers, which differ between runs.
      String first = report.lines().findFirst().orElse("").replaceAll("[:=\\[].*", "");
      return new Failure(plan, thrown.getClass().getSimpleName() + " " + first, report);
    }
  }

  /**
   * Returns the smallest failure found. The run is shortened first, because that leaves its
   * beginning unchanged and speeds up all later attempts.
   */
  Failure shrink() {
    lessTime();
    fewerFaults();
    accept(best.plan().withClients(1));
    lessTime();
    return best;
  }

  private void lessTime() {
    while (best.plan().faultMillis() > 1
        && accept(best.plan().withFaultsFor(best.plan().faultMillis() / 2))) {
      // keep halving
    }
  }

  private void fewerFaults() {
    DeltaDebugging.removeBlocks(
        () -> best.plan().faults().stream().sorted().toList(),
        kinds -> {
          Set<FullStackFault> fewer = EnumSet.noneOf(FullStackFault.class);
          fewer.addAll(kinds);
          return accept(best.plan().with(fewer));
        });
  }

  private boolean accept(FullStackPlan plan) {
    for (int more = 0; more < CHANCES && System.nanoTime() < endNanos; more++) {
      Failure failure = run.apply(plan.withChance(plan.chance() + more));
      if (failure != null && failure.invariant().equals(best.invariant())) {
        best = failure;
        return true;
      }
    }
    return false;
  }
}
