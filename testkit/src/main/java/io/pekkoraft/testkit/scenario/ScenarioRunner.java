package io.pekkoraft.testkit.scenario;

import io.pekkoraft.testkit.RaftTestKit;
import io.pekkoraft.testkit.engine.Pictures;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;

/** Runs scenarios, and compares their actual traces with the expected ones. */
@InternalApi
public final class ScenarioRunner {
  /**
   * If this system property is {@code write}, the actual traces replace the expected ones in the
   * scenario files.
   */
  public static final String PROPERTY = "raft.scenarios";

  private static final int CONTEXT_LINES = 8;
  private static final String END = "the end of the scenario";

  private ScenarioRunner() {}

  /**
   * Runs the scenario once.
   *
   * @param seed the seed for random choices, or 0 to use fixed values in place of random ones
   */
  public static ScenarioResult run(Scenario scenario, long seed) {
    return scenario.play(seed, scenario.file(), simulation -> {});
  }

  /**
   * Runs a scenario, and compares its trace with the one in the file. If the scenario has a line
   * {@code seeds n}, it is also run with the seeds 1 to n. In those runs all steps must pass, but
   * the trace is not compared.
   *
   * @throws ScenarioSyntaxException if the file cannot be parsed
   * @throws AssertionError if a step fails or the trace differs
   */
  public static void check(Path file) {
    check(file, RaftTestKit.protocol(), file.toString());
  }

  /**
   * Like {@link #check(Path)}, for a scenario that runs the given kit's replicated state.
   *
   * @param replay the command that runs this scenario alone
   */
  static void check(Path file, RaftTestKit kit, String replay) {
    Scenario scenario = Scenario.parse(file, kit);
    String happened = check(scenario, scenario.setup().seed(), replay).text();
    for (long seed = 1; seed <= scenario.setup().seeds(); seed++) {
      check(scenario, seed, replay);
    }
    String difference = difference(scenario, happened);
    if (difference == null) {
      return;
    }
    if (!"write".equals(System.getProperty(PROPERTY))) {
      throw new AssertionError(
          difference
              + "\n  To write this trace into the file: "
              + replay
              + " -D"
              + PROPERTY
              + "=write");
    }
    try {
      Files.writeString(file, happened);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Runs the scenario with one seed, and writes a diagram of the run if it fails; see {@link
   * Pictures}.
   */
  private static ScenarioResult check(Scenario scenario, long seed, String replay) {
    return Pictures.ofSimulator(
        scenario.file() + (seed == 0 ? "" : "-seed-" + seed),
        made -> {
          ScenarioResult result = scenario.play(seed, replay, made);
          AssertionError failure = result.failure();
          if (failure != null) {
            throw failure;
          }
          return result;
        });
  }

  /**
   * Describes the first difference between the expected and the actual trace, or returns null if
   * there is none. Spacing and comments are ignored.
   */
  private static @Nullable String difference(Scenario scenario, String happened) {
    List<String> expected = Stream.concat(scenario.text().lines(), Stream.of(END)).toList();
    List<String> found =
        Stream.concat(happened.lines(), Stream.of(END))
            .filter(line -> !Scenario.isBlankOrComment(line))
            .toList();
    int next = 0;
    for (int i = 0; i < expected.size(); i++) {
      String line = expected.get(i);
      if (Scenario.isBlankOrComment(line)) {
        continue;
      }
      if (!Scenario.plain(line).equals(Scenario.plain(found.get(next)))) {
        List<String> around =
            found.subList(
                Math.max(0, next - CONTEXT_LINES),
                Math.min(found.size() - 1, next + CONTEXT_LINES));
        return String.join(
            "\n  ",
            scenario.file()
                + ":"
                + (i + 1)
                + ": All steps passed, but the trace differs from the one in the file.",
            "expected: " + line,
            "happened: " + found.get(next),
            "The run around that line:",
            "  " + String.join("\n    ", around));
      }
      next++;
    }
    return null;
  }
}
