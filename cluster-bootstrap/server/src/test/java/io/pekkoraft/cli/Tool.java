package io.pekkoraft.cli;

import io.pekkoraft.testing.Program;
import io.pekkoraft.testing.RunningProgram;
import java.util.Map;

/** Starts the main class of a {@code bin} script in a small JVM. */
final class Tool {
  private Tool() {}

  static RunningProgram start(Class<?> main, Object... arguments) {
    return start(main, Map.of(), arguments);
  }

  static RunningProgram start(Class<?> main, Map<String, String> environment, Object... arguments) {
    return Program.java(main, "-Xmx160m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC")
        .with(arguments)
        .variables(environment)
        .start();
  }
}
