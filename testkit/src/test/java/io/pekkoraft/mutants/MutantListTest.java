package io.pekkoraft.mutants;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Of the bugs M01 to M40 each is put back, or {@code without-a-file.txt} says why not. */
class MutantListTest {
  private static final Path MUTANTS = Path.of("src/test/resources/mutants");
  private static final Pattern FILE = Pattern.compile("(?m)(M\\d\\d)-[^/]+\\.mutant$");
  private static final Pattern WITHOUT = Pattern.compile("(?m)^(M\\d\\d) \\|");

  @Test
  void none_is_forgotten_and_none_that_is_there_is_said_to_be_without() throws IOException {
    Set<String> there;
    try (Stream<Path> files = Files.walk(MUTANTS)) {
      there = ids(FILE, files.map(Path::toString).collect(Collectors.joining("\n")));
    }
    Set<String> without = ids(WITHOUT, Files.readString(MUTANTS.resolve("without-a-file.txt")));
    assertThat(without).isNotEmpty().doesNotContainAnyElementsOf(there);
    Set<String> all = new TreeSet<>(there);
    all.addAll(without);
    assertThat(all)
        .containsExactlyElementsOf(
            IntStream.rangeClosed(1, 40).mapToObj(number -> "M%02d".formatted(number)).toList());
  }

  private static Set<String> ids(Pattern pattern, String text) {
    Set<String> ids = new TreeSet<>();
    Matcher found = pattern.matcher(text);
    while (found.find()) {
      ids.add(found.group(1));
    }
    return ids;
  }
}
