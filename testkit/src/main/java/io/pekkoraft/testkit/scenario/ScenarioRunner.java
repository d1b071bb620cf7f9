package io.pekkoraft.testkit.scenario;

import io.pekkoraft.testkit.Pictures;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.pekko.annotation.InternalApi;

/** Runs scenarios, and compares their actual traces with the expected ones. */
@InternalApi
public final class ScenarioRunner {
  /** If this system property is {@code write}, the files are updated with the actual traces. */
  public static final String PROPERTY = "raft.scenarios";

  private ScenarioRunner() {}

  /**
   * Runs the scenario once.
   *
   * @param seed the seed for random choices, or 0 to use fixed values
   */
  public static ScenarioResult run(Scenario scenario, long seed) {
    return scenario.play(seed, simulation -> {});
  }

  /**
   * Runs a scenario, and compares its trace with the one in the file. If the scenario has a {@code
   * seeds} line, it is also run with that many seeds. In those runs all steps must pass, but the
   * trace is not compared.
   *
   * @throws ScenarioSyntaxException if the file cannot be parsed
   * @throws AssertionError if a step fails or the trace differs
   */
  public static void check(Path file) {
    Scenario scenario = Scenario.parse(file);
    ScenarioResult result = check(scenario);
    if ("write".equals(System.getProperty(PROPERTY)) && !result.text().equals(scenario.text())) {
      try {
        Files.writeString(file, result.text());
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    } else {
      expectSame(scenario, result.text());
    }
  }

  private static ScenarioResult check(Scenario scenario) {
    ScenarioResult first = check(scenario, scenario.setup().seed());
    for (long seed = 1; seed <= scenario.setup().seeds(); seed++) {
      check(scenario, seed);
    }
    return first;
  }

  /** Runs one seed, and writes a picture if it fails; see {@link Pictures}. */
  private static ScenarioResult check(Scenario scenario, long seed) {
    return Pictures.ofSimulator(
        scenario.file() + (seed == 0 ? "" : "-seed-" + seed),
        made -> {
          ScenarioResult result = scenario.play(seed, made);
          AssertionError failure = result.failure();
          if (failure != null) {
            throw failure;
          }
          return result;
        });
  }

  private static void expectSame(Scenario scenario, String happened) {
    String[] expected = scenario.text().split("\n", -1);
    String[] found = happened.split("\n", -1);
    for (int i = 0; i < Math.max(expected.length, found.length); i++) {
      String one = i < expected.length ? expected[i] : "the end of the file";
      String other = i < found.length ? found[i] : "nothing more";
      if (!one.stripTrailing().equals(other.stripTrailing())) {
        throw new AssertionError(
            scenario.file()
                + ":"
                + (i + 1)
                + ": the trace is another one\n  expected: "
                + one
                + "\n  happened: "
                + other
                + "\n(-D"
                + PROPERTY
                + "=write updates the file)\n"
                + happened);
      }
    }
  }
}
