package io.pekkoraft.testkit.scenario;

/** The action of one line of a scenario. */
@FunctionalInterface
interface Step {
  /**
   * @throws AssertionError if the line's expectation is not met
   */
  void run(Run run);
}
