package io.pekkoraft.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Settings, variables, classes and commands in the documentation are those of this build. */
class DocumentedNamesTest {
  private static final Config PACKAGED = ConfigFactory.defaultReference();

  /** Whoever uses these sections chooses the names in them. */
  private static final Pattern OPEN =
      Pattern.compile("pekko\\.(actor\\.serialization-bindings|management\\.health-checks)\\..*");

  /** For a configuration that says nothing of it. */
  private static final Config NODE =
      ConfigFactory.parseString(
          """
          pekko-raft.node { id = a, data-dir = /data, members = [ { id = a, host = h, port = 1 } ] }
          KEY_STORE_PASSWORD = secret, TRUST_STORE_PASSWORD = secret
          """);

  static List<Page> pages() throws IOException {
    return Page.all();
  }

  static Stream<Arguments> configurations() throws IOException {
    return Page.all().stream()
        .flatMap(page -> page.blocks("hocon").stream().map(block -> Arguments.of(page, block)));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("configurations")
  void each_configuration_has_keys_that_there_are_and_values_that_a_node_takes(
      Page page, String configuration) {
    Config given = ConfigFactory.parseString(configuration).resolveWith(NODE);
    assertThat(given.entrySet())
        .extracting(Map.Entry::getKey)
        .isNotEmpty()
        .allMatch(key -> PACKAGED.hasPathOrNull(key) || OPEN.matcher(key).matches());
    Config withoutFiles = given.withoutPath("pekko-raft.node.http"); // see ManualIT
    assertThat(ConfigurationLoader.load(withoutFiles.withFallback(NODE)).self()).isNotNull();
  }

  @ParameterizedTest
  @MethodSource("pages")
  void each_name_that_the_text_has_is_one(Page page) throws ClassNotFoundException {
    assertThat(page.find("\\bpekko-raft(?:\\.[a-z]+(?:-[a-z]+)*)+\\b")).allMatch(PACKAGED::hasPath);
    assertThat(page.find("\\bPEKKO_RAFT_\\w+")).allMatch(Environment::isKnown);
    for (String name : page.find("\\bio(?:\\.\\w+)+\\.[A-Z]\\w+")) {
      assertThat(Class.forName(name, false, getClass().getClassLoader())).isNotNull();
    }
  }

  @ParameterizedTest
  @MethodSource("pages")
  void each_command_has_the_options_that_its_script_explains(Page page) throws IOException {
    for (String command : page.find("(?:\\bbin/| -- (?=raft ))(\\w[-\\w]*(?: [^`#|\\n]*)?)")) {
      List<String> words = List.of(command.strip().split(" "));
      String script = Files.readString(Path.of("../bin", words.get(0)));
      String help = script.substring(0, script.indexOf("--help)"));
      assertThat(words)
          .filteredOn(word -> word.startsWith("--") && !word.equals("--help"))
          .allSatisfy(option -> assertThat(help).containsPattern(option + "\\b"));
      int first = 1;
      while (first < words.size() && words.get(first).startsWith("--")) {
        first += 2; // with its value
      }
      if (words.get(0).equals("raft") && first < words.size()) {
        assertThat(help).containsPattern("(?m)^#   " + words.get(first) + " ");
      }
    }
  }
}
