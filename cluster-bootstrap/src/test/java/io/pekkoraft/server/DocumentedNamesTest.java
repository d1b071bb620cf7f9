package io.pekkoraft.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.pekkoraft.cli.RaftCommand;
import io.pekkoraft.testing.Page;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import picocli.CommandLine;

/**
 * Checks that the settings, variables, classes and commands in the documentation exist in this
 * build.
 */
class DocumentedNamesTest {
  private static final CommandLine RAFT = new CommandLine(new RaftCommand());
  private static final Config PACKAGED = ConfigFactory.defaultReference();

  /** Matches the configuration sections in which the user chooses the keys. */
  private static final Pattern OPEN =
      Pattern.compile(
          "pekko\\.(actor\\.(serializers|serialization-bindings)|management\\.health-checks)\\..*"
              + "|pekko\\.actor\\.deployment\\.\"/[^\"]+\"\\.mailbox");

  /** Fallbacks for the required settings and variables that a documented configuration omits. */
  private static final Config NODE =
      ConfigFactory.parseString(
          """
          pekko-raft.node { id = a, data-dir = /data, members = [ { id = a, host = h, port = 1 } ] }
          KEY_STORE_PASSWORD = secret, TRUST_STORE_PASSWORD = secret, POD_NAME = shop-0
          """);

  static List<Page> pages() throws IOException {
    return Page.all();
  }

  /**
   * Returns the HOCON blocks, except those of the carts example, which configure other libraries
   * and have their own tests.
   */
  static Stream<Arguments> configurations() throws IOException {
    return Page.all().stream()
        .map(page ->
            new Page(
                page.name(), page.text().replaceAll("(?s)examples/carts/\\S+ -->\n```.*?```", "")))
        .flatMap(page -> page.blocks("hocon").stream().map(block -> Arguments.of(page, block)));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("configurations")
  void each_configuration_has_known_keys_and_valid_values(Page page, String configuration) {
    Config given = ConfigFactory.parseString(configuration).resolveWith(NODE);
    assertThat(given.entrySet())
        .extracting(Map.Entry::getKey)
        .isNotEmpty()
        .allMatch(key -> PACKAGED.hasPathOrNull(key) || OPEN.matcher(key).matches());
    Config withoutFiles = given.withoutPath("pekko-raft.node.http"); // its files do not exist
    assertThat(ConfigurationLoader.load(withoutFiles.withFallback(NODE)).self()).isNotNull();
  }

  @ParameterizedTest
  @MethodSource("pages")
  void each_documented_setting_variable_and_class_exists(Page page) throws ClassNotFoundException {
    assertThat(page.find("\\bpekko-raft(?:\\.[a-z]+(?:-[a-z]+)*)+\\b")).allMatch(PACKAGED::hasPath);
    assertThat(page.find("\\bPEKKO_RAFT_\\w+")).allMatch(Environment::isKnown);
    for (String name : page.find("\\bio(?:\\.\\w+)+\\.[A-Z]\\w+")) {
      assertThat(Class.forName(name, false, getClass().getClassLoader()).getName()).isEqualTo(name);
    }
  }

  @ParameterizedTest
  @MethodSource("pages")
  void each_documented_option_appears_in_the_help_of_its_command(Page page) throws IOException {
    for (String command : page.find("(?:\\bbin/| -- (?=raft ))(\\w[-\\w]*(?: [^`#|\\n]*)?)")) {
      List<String> words = List.of(command.strip().split(" "));
      String help = words.get(0).equals("raft") ? helpOfRaft(words) : helpOfScript(words.get(0));
      assertThat(words)
          .filteredOn(word -> word.startsWith("--") && !word.equals("--help"))
          .allSatisfy(option -> assertThat(help).containsPattern(option + "\\b"));
    }
  }

  private static String helpOfScript(String name) throws IOException {
    String script = Files.readString(Path.of("../bin", name));
    return script.substring(0, script.indexOf("--help)"));
  }

  /**
   * Returns the help of the subcommand that a command line names. Fails if that subcommand does not
   * exist.
   */
  private static String helpOfRaft(List<String> words) {
    int first = 1;
    while (first < words.size() && words.get(first).startsWith("--")) {
      first += 2; // skips the option and its value
    }
    Map<String, CommandLine> commands = RAFT.getSubcommands();
    if (first >= words.size()) {
      // An alias that names a member passes its options on to a subcommand.
      return words.contains("--member")
          ? helpOfRaft(List.of("raft", "health"))
          : RAFT.getUsageMessage();
    }
    assertThat(commands).containsKey(words.get(first));
    CommandLine command = Objects.requireNonNull(commands.get(words.get(first)));
    String next = first + 1 < words.size() ? words.get(first + 1) : "";
    return command.getSubcommands().getOrDefault(next, command).getUsageMessage();
  }
}
