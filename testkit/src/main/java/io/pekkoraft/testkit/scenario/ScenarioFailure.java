package io.pekkoraft.testkit.scenario;

/** Thrown when a step of a scenario fails. */
final class ScenarioFailure extends AssertionError {
  private static final long serialVersionUID = 1L;

  ScenarioFailure(String message, Throwable cause) {
    super(message, cause);
  }
}
