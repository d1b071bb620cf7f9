package io.pekkoraft.testkit.quality;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Checks that every class, method, test, mutant and scenario mentioned in {@code
 * docs/internals/paper.md} exists.
 */
class PaperTest {
  private static final Pattern NAMED = Pattern.compile("`([A-Z]\\w+)(?:\\.(\\w+))?`");
  private static final Pattern SCENARIO = Pattern.compile("`(\\w+/[\\w-]+)`");

  @Test
  void every_reference_exists() throws IOException {
    String page = Files.readString(Path.of("../docs/internals/paper.md"));
    Map<String, Path> sources = sources();
    List<String> missing = new ArrayList<>();
    Matcher named = NAMED.matcher(page);
    while (named.find()) {
      Path source = sources.get(named.group(1));
      String method = named.group(2);
      if (source == null
          || (method != null && !Files.readString(source).contains(" " + method + "("))) {
        missing.add(named.group());
      }
    }
    Matcher scenario = SCENARIO.matcher(page);
    while (scenario.find()) {
      if (!Files.exists(Path.of("src/test/resources/scenarios", scenario.group(1) + ".scenario"))) {
        missing.add(scenario.group());
      }
    }
    assertThat(missing).isEmpty();
  }

  /** Returns the source files, keyed by simple class name, and the mutants, keyed by id. */
  private static Map<String, Path> sources() throws IOException {
    Map<String, Path> sources = new HashMap<>();
    for (String module :
        List.of(
            "cluster-bootstrap/system-tests",
            "cluster-bootstrap/core",
            "persistence",
            "node",
            "testkit")) {
      try (Stream<Path> files = Files.walk(Path.of("..", module, "src"))) {
        files
            .filter(
                file -> file.toString().endsWith(".java") || file.toString().endsWith(".mutant"))
            .forEach(
                file -> sources.put(String.valueOf(file.getFileName()).split("[-.]", 2)[0], file));
      }
    }
    return sources;
  }
}
