package io.pekkoraft.testkit.scenario;

import org.jspecify.annotations.Nullable;

/** Thrown when a step of a scenario fails. */
final class ScenarioFailure extends AssertionError {
  private static final long serialVersionUID = 1L;

  ScenarioFailure(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
