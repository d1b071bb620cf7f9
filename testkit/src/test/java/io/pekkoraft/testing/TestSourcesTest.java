package io.pekkoraft.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The tests of all modules start processes with {@link Program}, and wait with {@link Waiting}. */
@Tag("slow")
class TestSourcesTest {
  private static final Pattern FORBIDDEN =
      Pattern.compile(
          "\\bProcessBuilder\\b|getRuntime\\(\\)\\.exec\\(|\\bpark(Nanos|Until)\\(|(\\bThread|[A-Z]{4})(\\.|::)sleep\\b|import"
              + " (static )?org\\.awaitility\\.Awaitility");

  @Test
  void no_test_starts_a_process_or_sleeps_by_itself() throws IOException {
    List<Path> sources = new ArrayList<>();
    addTestSources(Checkout.ROOT, sources);
    assertThat(sources)
        .contains(Checkout.file("node/src/test/java/io/pekkoraft/host/RaftNodeTest.java"))
        .anyMatch(source -> source.startsWith(Checkout.file("cluster-bootstrap/core")));

    List<String> found = new ArrayList<>();
    for (Path source : sources) {
      if (!source.endsWith("TestSourcesTest.java")) {
        Files.readAllLines(source).stream()
            .filter(FORBIDDEN.asPredicate())
            .forEach(line -> found.add(Checkout.ROOT.relativize(source) + ": " + line.strip()));
      }
    }
    assertThat(found).as("lines that should use Program or Waiting").isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "new ProcessBuilder(command)",
        "Runtime.getRuntime().exec(command)",
        "LockSupport.parkNanos(1)",
        "Thread.sleep(1)",
        "TimeUnit.MILLISECONDS.sleep(1)",
        "import static org.awaitility.Awaitility.await;"
      })
  void each_forbidden_call_is_recognized(String line) {
    assertThat(line).containsPattern(FORBIDDEN);
  }

  /** Adds the sources of a module and of the modules in it. */
  private static void addTestSources(Path module, List<Path> sources) throws IOException {
    for (String root : List.of("src/test/java", "src/mutants/java")) {
      if (Files.isDirectory(module.resolve(root))) {
        try (Stream<Path> files = Files.walk(module.resolve(root))) {
          files.filter(file -> file.toString().endsWith(".java")).forEach(sources::add);
        }
      }
    }
    try (Stream<Path> children = Files.list(module)) {
      for (Path child : children.filter(one -> Files.exists(one.resolve("pom.xml"))).toList()) {
        addTestSources(child, sources);
      }
    }
  }
}
