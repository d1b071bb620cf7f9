package io.pekkoraft.testkit.scenario;

import org.apache.pekko.annotation.InternalApi;

/** Thrown when a scenario is invalid. The message names the file, the line and the problem. */
@InternalApi
public final class ScenarioSyntaxException extends IllegalArgumentException {
  private static final long serialVersionUID = 1L;

  private final String file;
  private final int line;

  ScenarioSyntaxException(String file, int line, String expected, String found) {
    super(file + ":" + line + ": expected " + expected + ", found " + found);
    this.file = file;
    this.line = line;
  }

  ScenarioSyntaxException(String file, int line, IllegalArgumentException why) {
    super(file + ":" + line + ": " + why.getMessage(), why);
    this.file = file;
    this.line = line;
  }

  public String file() {
    return file;
  }

  /** Returns the line number, counted from 1. */
  public int line() {
    return line;
  }
}
