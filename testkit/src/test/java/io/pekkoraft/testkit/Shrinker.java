package io.pekkoraft.testkit;

import io.pekkoraft.testkit.engine.Simulator;
import io.pekkoraft.testkit.search.DeltaDebugging;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Shrinks a failing plan by delta debugging. It removes members, kinds of faults and steps from the
 * {@link Plan}, and shortens the run, as long as the same invariant is still violated.
 */
final class Shrinker {
  /** The target number of events. A run of this size is short enough to read. */
  static final long FEW_EVENTS = 200;

  private static final int MOST_CHANCES = 200;

  /** The time by which a group without faults has elected its first leader. */
  private static final long FORMED_MICROS = 2_500_000;

  /**
   * A failed run.
   *
   * @param events the number of events up to the violation
   * @param nanos the virtual time of the violation
   */
  record Failure(Plan plan, String invariant, String report, long events, long nanos) {}

  private final Consumer<Simulator> tamper;
  private final long endNanos;
  private Failure best;

  /**
   * @param tamper modifies the simulator before each run
   * @param limitNanos the limit in real time. When it has passed, the smallest failure found so far
   *     is returned
   */
  Shrinker(Failure failure, Consumer<Simulator> tamper, long limitNanos) {
    this.best = failure;
    this.tamper = tamper;
    this.endNanos = System.nanoTime() + limitNanos;
  }

  /**
   * Runs a plan.
   *
   * @return null if it does not fail
   */
  static @Nullable Failure failure(Plan plan, Consumer<Simulator> tamper) {
    Simulator[] run = new Simulator[1];
    try {
      FaultSwarm.run(
          plan,
          SwarmCommand.replay(plan),
          simulation -> {
            run[0] = simulation;
            tamper.accept(simulation);
          });
      return null;
    } catch (InvariantViolation violation) {
      return failure(plan, violation.invariant(), violation, run[0]);
    } catch (RuntimeException thrown) {
      return failure(plan, thrown.getClass().getSimpleName(), thrown, run[0]);
    }
  }

  private static Failure failure(
      Plan plan, String invariant, Throwable thrown, Simulator simulation) {
    return new Failure(
        plan,
        invariant,
        String.valueOf(thrown.getMessage()),
        simulation.events(),
        simulation.nowNanos());
  }

  Failure shrink() {
    endAtViolation();
    accept(best.plan().withoutPartial());
    fewerMembers();
    fewerKinds();
    long before;
    do {
      before = best.events();
      fewerSteps();
      lessTime();
      otherChance();
      lastStepsAlone();
    } while (best.events() < before && best.events() > FEW_EVENTS && hasTime());
    fewerSteps();
    return best;
  }

  private boolean hasTime() {
    return System.nanoTime() < endNanos;
  }

  /** Adopts a plan if it violates the same invariant, and needs no more events to do so. */
  private boolean accept(Plan plan) {
    if (plan.equals(best.plan()) || !hasTime()) {
      return false;
    }
    long most = best.events();
    Failure failure = failure(plan, tamper.andThen(simulation -> simulation.limitEvents(most)));
    boolean smaller =
        failure != null
            && failure.invariant().equals(best.invariant())
            && failure.events() <= best.events();
    if (failure != null && smaller) {
      best = failure;
      endAtViolation();
    }
    return smaller;
  }

  /** Drops the steps that come after the violation. */
  private void endAtViolation() {
    long endMicros = best.nanos() / Step.NANOS_PER_MICRO + 1;
    Plan plan = best.plan();
    List<Step> steps = plan.steps().stream().filter(step -> step.atMicros() < endMicros).toList();
    if (steps.size() < plan.steps().size()) {
      Failure same = failure(plan.with(steps), tamper);
      if (same != null && same.invariant().equals(best.invariant())) {
        best = same;
      }
    }
  }

  private void fewerMembers() {
    for (int members : new int[] {1, 2, 3, 4}) {
      if (members < best.plan().members() && accept(best.plan().withMembers(members))) {
        return;
      }
    }
  }

  private void fewerKinds() {
    DeltaDebugging.removeKinds(
        () -> best.plan().steps(), Step::kind, steps -> accept(best.plan().with(steps)));
  }

  private void fewerSteps() {
    DeltaDebugging.removeBlocks(
        () -> best.plan().steps(), steps -> accept(best.plan().with(steps)));
  }

  /** Shortens the gap before each step, and before the end of the faults. */
  private void lessTime() {
    for (int i = 0; i < best.plan().steps().size() && hasTime(); i++) {
      long gap = gapBefore(i);
      for (long less = gap; less > 1_000 && !accept(sooner(best.plan(), i, less)); less /= 2) {
        // retry with half the reduction
      }
    }
    long last = best.plan().steps().stream().mapToLong(Step::atMicros).max().orElse(0);
    for (long less = best.plan().faultMicros() - last;
        less > 1_000 && !accept(best.plan().withFaultsFor(best.plan().faultMicros() - less));
        less /= 2) {
      // retry with half the reduction
    }
  }

  private long gapBefore(int index) {
    List<Step> steps = best.plan().steps();
    return steps.get(index).atMicros() - (index == 0 ? 0 : steps.get(index - 1).atMicros());
  }

  private static Plan sooner(Plan plan, int index, long micros) {
    List<Step> steps = new ArrayList<>(plan.steps());
    for (int i = index; i < steps.size(); i++) {
      steps.set(i, steps.get(i).at(steps.get(i).atMicros() - micros));
    }
    return plan.with(steps).withFaultsFor(Math.max(1, plan.faultMicros() - micros));
  }

  /** Tries other random delays, which may lead to the violation sooner. */
  private void otherChance() {
    for (int chance = 1; chance <= MOST_CHANCES && best.events() > FEW_EVENTS; chance++) {
      accept(best.plan().withChance(chance));
    }
  }

  /**
   * Tries plans that keep only the last steps, and start them right after the first election. Each
   * such plan runs with many different random delays. An earlier step may seem necessary only
   * because removing it changes the later delays.
   */
  private void lastStepsAlone() {
    Plan plan = best.plan();
    int all = plan.steps().size();
    for (int kept = 1; kept < all && best.events() > FEW_EVENTS; kept *= 2) {
      Plan last = plan.with(plan.steps().subList(all - kept, all));
      Plan early = sooner(last, 0, Math.max(0, last.steps().get(0).atMicros() - FORMED_MICROS));
      for (int chance = 0; chance <= MOST_CHANCES; chance++) {
        if (accept(early.withChance(chance))) {
          return;
        }
      }
    }
  }
}
