package io.pekkoraft.testkit.scenario;

import io.pekkoraft.testkit.InvariantViolation;
import io.pekkoraft.testkit.engine.SimulatedMember;
import io.pekkoraft.testkit.engine.SimulationListener;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Collects the steps of a scenario's run, each with its trace lines, so that the report of a failed
 * run can show the last steps on one screen.
 */
final class ScenarioStory implements SimulationListener {
  private static final int MAX_LINES = 24;
  private static final int MAX_EVENTS_OF_STEP = 6;

  private final List<String> lines = new ArrayList<>();
  private @Nullable String violation;

  void step(int number, String text) {
    lines.add("%5d  %s".formatted(number, text.stripTrailing()));
  }

  void events(List<String> events) {
    last(events, MAX_EVENTS_OF_STEP, "(%d earlier events)")
        .forEach(event -> lines.add("         > " + event));
  }

  private static List<String> last(List<String> all, int limit, String omission) {
    if (all.size() <= limit) {
      return all;
    }
    int omitted = all.size() - limit + 1;
    return Stream.concat(Stream.of(omission.formatted(omitted)), all.stream().skip(omitted))
        .toList();
  }

  @Override
  public void violated(@Nullable SimulatedMember node, String invariant, String what) {
    violation = "A check of the test kit failed: " + invariant + "\n  " + what;
  }

  /**
   * Returns the report of a failed step.
   *
   * @param failed the failure, whose message names the step and whose cause gives the reason
   * @param seed the seed of the run, or 0 if it has fixed timing
   */
  ScenarioFailure report(ScenarioFailure failed, Run run, long seed, String replay) {
    Throwable why = Objects.requireNonNull(failed.getCause());
    List<String> report = new ArrayList<>();
    report.add(failed.getMessage() + "\n  " + reason(why));
    report.add("  The run " + (seed == 0 ? "with fixed timing:" : "of seed " + seed + ":"));
    report.addAll(last(lines, MAX_LINES, "       (%d earlier lines)"));
    report.add("  The members at " + run.stage.nowMillis() + " ms:");
    for (String member : run.stage.cluster().members()) {
      report.add("    " + run.label(member) + "  " + CheckVerbs.statusOf(run.stage, member));
    }
    report.add("  replay: " + replay);
    // Attach only the application's own exception, because other stack traces add nothing to the
    // report.
    return new ScenarioFailure(String.join("\n", report), why.getCause());
  }

  private String reason(Throwable why) {
    if (why instanceof InvariantViolation && violation != null) {
      return violation;
    }
    return (why instanceof AssertionError ? "" : "This step is not possible: ") + why.getMessage();
  }
}
