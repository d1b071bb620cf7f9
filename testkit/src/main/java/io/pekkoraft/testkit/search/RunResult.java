package io.pekkoraft.testkit.search;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The result of one run of a test.
 *
 * @param failure null if the test has passed
 * @param nanos the virtual time of the failure
 * @param calls the Java code of each call in which the test let the test kit choose faults or an
 *     order of message deliveries. The code stops just before the call's last argument, which is
 *     the list of steps
 * @param steps the faults and deliveries that the test kit chose in those calls
 * @param alternatives other steps that a search tries when it shrinks the failing run to fewer
 *     steps. Each of them may cause the same failure on its own
 */
public record RunResult(
    long seed,
    @Nullable Throwable failure,
    long nanos,
    String story,
    List<String> calls,
    List<Choice> steps,
    List<Choice> alternatives) {

  /**
   * Returns whether the run has failed, and a search can try to reproduce the failure with fewer
   * steps.
   */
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
