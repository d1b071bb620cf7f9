package io.pekkoraft.testkit.search;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The result of one run of a test.
 *
 * @param failure null if the test has passed
 * @param calls the Java code of each call in which the test let the kit choose faults or a delivery
 *     order. The code ends just before the last argument, which lists the steps
 * @param steps the steps that those calls have taken
 * @param alternatives other steps to try when shrinking, each of which may cause the same failure
 *     on its own
 */
public record RunResult(
    long seed,
    @Nullable Throwable failure,
    String story,
    List<String> calls,
    List<Choice> steps,
    List<Choice> alternatives) {

  /** Returns whether a search can run the test with fewer steps. */
  public boolean isShrinkable() {
    return failure != null && !steps.isEmpty() && !(failure instanceof OrderTree.Unsearchable);
  }

  /** Returns the calls as Java code that takes the given steps. */
  String code(List<Choice> taken) {
    StringBuilder code = new StringBuilder();
    for (int call = 0; call < calls.size(); call++) {
      code.append("  ").append(calls.get(call)).append("\"\"\"\n");
      for (ScriptStep step : Choices.stepsOf(call, taken)) {
        code.append("      ").append(step.toString().replace("\\", "\\\\")).append('\n');
      }
      code.append("      \"\"\");\n");
    }
    return code.toString();
  }
}
