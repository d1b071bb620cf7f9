package io.pekkoraft.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pekkoraft.testkit.quality.KitSources;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Shows that every invariant check can fail. Each case violates one invariant in a healthy group,
 * and expects that invariant to be reported.
 */
class InvariantsTest {
  /** The classes that check the protocol's invariants. */
  private static final List<String> FILES =
      List.of(
          "AcknowledgementSafety",
          "BoundChecks",
          "CatchingUp",
          "ClientChecks",
          "ClientSafety",
          "CommitChecks",
          "CommitSafety",
          "ConductChecks",
          "EffectChecks",
          "ElectionChecks",
          "ElectionSafety",
          "HungMember",
          "Invariants",
          "LeadershipChecks",
          "LogChecks",
          "LogSafety",
          "PartialPartition",
          "ProcessChecks",
          "ProcessSafety",
          "ReadChecks",
          "ReadOperation",
          "Recovery",
          "SessionChecks",
          "SimulatedStateMachine",
          "SimulatedStorage",
          "Simulator",
          "SkipChecks",
          "StateChecks",
          "StateSafety",
          "SwarmWorld",
          "TimerChecks",
          "VersionChecks");

  /**
   * Patterns that find the names of invariants in source code. They recognize a name by its prefix,
   * or by the method call that it is passed to.
   */
  private static final List<Pattern> NAMES =
      List.of(
          Pattern.compile("\"((?:I\\d+ |L\\d |conduct: )[^\"]+)\""),
          Pattern.compile("report\\(\\s*\\w+,\\s*\"([^\"]+)\""),
          Pattern.compile("(?:violation|must)\\(\\s*\"([^\"]+)\""),
          Pattern.compile("\"([^\"]+)\",\\s+(?:node|other|asked),\\s+\\(\\) ->"));

  private static final Map<String, Consumer<BrokenGroup>> BREAKS = breaks();

  private static Map<String, Consumer<BrokenGroup>> breaks() {
    Map<String, Consumer<BrokenGroup>> breaks = new LinkedHashMap<>();
    ElectionBreaks.addTo(breaks);
    LogBreaks.addTo(breaks);
    ClientBreaks.addTo(breaks);
    return breaks;
  }

  static Stream<String> names() {
    return BREAKS.keySet().stream();
  }

  @ParameterizedTest
  @MethodSource("names")
  void a_violated_invariant_is_reported_by_name(String name) {
    BrokenGroup group = new BrokenGroup();
    assertThatThrownBy(() -> Objects.requireNonNull(BREAKS.get(name)).accept(group))
        .isInstanceOfSatisfying(
            InvariantViolation.class,
            violation ->
                assertThat(violation.invariant()).as(violation.getMessage()).isEqualTo(name));
  }

  @Test
  void every_invariant_has_a_test_case() throws IOException {
    Set<String> stated = new TreeSet<>();
    for (String file : FILES) {
      String source = KitSources.of(file);
      for (Pattern names : NAMES) {
        Matcher matcher = names.matcher(source);
        while (matcher.find()) {
          stated.add(matcher.group(1));
        }
      }
    }
    assertThat(new TreeSet<>(BREAKS.keySet())).isEqualTo(stated);
  }

  /**
   * An invariant that several checkers need must be implemented once, in the package {@code
   * safety}.
   */
  @Test
  void each_numbered_invariant_is_stated_in_one_file() throws IOException {
    Pattern numbered = Pattern.compile("\"(I\\d+ [^\"]+)\"");
    Map<String, Set<Path>> places = new TreeMap<>();
    try (Stream<Path> files = Files.walk(Path.of("src/main/java"))) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        Matcher matcher =
            numbered.matcher(Files.readString(file).replaceAll("(?s)/\\*.*?\\*/", ""));
        while (matcher.find()) {
          places.computeIfAbsent(matcher.group(1), name -> new TreeSet<>()).add(file);
        }
      }
    }
    assertThat(places).isNotEmpty().allSatisfy((name, files) -> assertThat(files).hasSize(1));
  }
}
