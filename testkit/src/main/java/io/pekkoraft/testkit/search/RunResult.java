package io.pekkoraft.testkit.search;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The result of one run of a test.
 *
 * @param failure null if the test has passed
 * @param calls the Java code of each call that left a choice to the kit, up to its last argument
 * @param steps the steps that those calls have taken
 * @param alternatives steps of which a single one may cause the same failure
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
