package io.pekkoraft.testkit.fullstack;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.testkit.quality.KitSources;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/**
 * Every invariant that the full-stack simulation checks must be violated by a test or by a mutant,
 * which is a deliberate bug. This proves that the check can fail.
 */
class EveryCheckTest {
  private static final Path MUTANTS = Path.of("src/test/resources/mutants");

  /**
   * The classes that check the invariants. The list omits the classes that only the random test
   * uses. Those classes check liveness properties, which are labelled L1 to L5 and L7.
   */
  private static final List<String> CHECKS =
      List.of(
          "AcknowledgementSafety",
          "ClientSafety",
          "CommitSafety",
          "DiskChecks",
          "ElectionSafety",
          "MessageFaults",
          "FullStackMember",
          "LogSafety",
          "MessageChecks",
          "ProcessSafety",
          "StateSafety",
          "StatusChecks");

  private static final List<String> TESTS =
      List.of("ClientBreaks", "DiskChecksTest", "ProtocolChecksTest", "StatusChecksTest");

  private static final Pattern NAME =
      Pattern.compile(
          "\"((?:I\\d+|L\\d) [^\"]+|a snapshot's file is there|what arrives is[^\"]+"
              + "|bytes that nobody[^\"]+)\"");

  /** Matches the line in a mutant's file that says which invariant the mutant must violate. */
  private static final Pattern VIOLATES = Pattern.compile("(?m)^violates: (.+)$");

  private static Set<String> found(Pattern pattern, String text) {
    Set<String> names = new TreeSet<>();
    Matcher matcher = pattern.matcher(text);
    while (matcher.find()) {
      names.add(matcher.group(1));
    }
    return names;
  }

  private static Set<String> named(List<String> classes) throws IOException {
    Set<String> names = new TreeSet<>();
    for (String name : classes) {
      names.addAll(found(NAME, KitSources.of(name)));
    }
    return names;
  }

  @Test
  void each_check_has_been_seen_to_fail() throws IOException {
    Set<String> seen = named(TESTS);
    try (DirectoryStream<Path> files = Files.newDirectoryStream(MUTANTS, "F*.mutant")) {
      for (Path file : files) {
        seen.addAll(found(VIOLATES, Files.readString(file)));
      }
    }
    Set<String> stated = named(CHECKS);
    assertThat(stated).hasSizeGreaterThan(30);
    stated.removeAll(seen);
    assertThat(stated).as("invariants that no test or mutant violates").isEmpty();
  }
}
