package io.pekkoraft.testkit.scenario;

import org.apache.pekko.annotation.InternalApi;

/** Thrown when a scenario is invalid. The message names the file, the line and the problem. */
@InternalApi
public final class ScenarioSyntaxException extends IllegalArgumentException {
  private static final long serialVersionUID = 1L;

  ScenarioSyntaxException(String file, int line, String expected, String found) {
    super(file + ":" + line + ": expected " + expected + ", found " + found);
  }

  ScenarioSyntaxException(String file, int line, IllegalArgumentException why) {
    super(file + ":" + line + ": " + why.getMessage(), why);
  }
}
