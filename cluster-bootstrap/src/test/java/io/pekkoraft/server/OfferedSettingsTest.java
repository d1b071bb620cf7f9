package io.pekkoraft.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValue;
import io.pekkoraft.bootstrap.Main;
import io.pekkoraft.bootstrap.local.RaftTool;
import io.pekkoraft.bootstrap.local.RecoverTool;
import io.pekkoraft.bootstrap.local.RestoreTool;
import io.pekkoraft.cluster.Release;
import io.pekkoraft.persistence.tool.LogTool;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Existing configurations, scripts and unit files keep working: {@code offered-settings.conf} of
 * each release, in {@code src/test/compatibility}, lists what they can have used. {@code
 * HttpApiTest} and {@code OfferedRoutesTest} check the HTTP routes.
 */
class OfferedSettingsTest {
  private static final Path ROOT = Release.checkout();
  private static final Config FIRST = read(Release.V0_1_0);

  /** Has all variables and arguments of the first release too. */
  private static final Config OFFERED = read(Release.V0_2_0);

  /** Defaults of the first release that did harm. Each key is still there. */
  private static final Set<String> CORRECTED =
      Set.of("pekko-raft.persistence.journal.recovery-event-timeout"); // a long opening failed

  /** Limits that allow more than they did in the first release. */
  private static final Set<String> RAISED =
      Set.of("pekko-raft.max-command-bytes", "pekko-raft.node.max-value-bytes");

  @TempDir Path temporary;

  private static Config read(Release release) {
    return ConfigFactory.parseFile(release.baselines().resolve("offered-settings.conf").toFile());
  }

  @Test
  void each_key_has_the_default_that_it_had() {
    Config packaged = ConfigFactory.defaultReference();
    assertThat(changed(FIRST, packaged, key -> CORRECTED.contains(key) || isRaised(key, packaged)))
        .isEmpty();
    assertThat(changed(OFFERED, packaged, key -> false)).isEmpty();
  }

  private static Map<String, String> changed(
      Config release, Config packaged, Predicate<String> mayChange) {
    Map<String, String> changed = new TreeMap<>();
    Set<Map.Entry<String, ConfigValue>> keys = release.withOnlyPath("pekko-raft").entrySet();
    assertThat(keys).hasSizeGreaterThan(60);
    for (Map.Entry<String, ConfigValue> key : keys) {
      Object before = key.getValue().unwrapped();
      Object now = packaged.hasPath(key.getKey()) ? packaged.getAnyRef(key.getKey()) : "no key";
      if (!now.equals(before) && (now.equals("no key") || !mayChange.test(key.getKey()))) {
        changed.put(key.getKey(), before + " -> " + now);
      }
    }
    return changed;
  }

  private static boolean isRaised(String key, Config packaged) {
    return RAISED.contains(key) && packaged.getBytes(key) > FIRST.getBytes(key);
  }

  @Test
  void each_variable_sets_its_key() {
    checkVariables(FIRST, environment -> ConfigurationLoader.load(null, environment).all());
    checkVariables(OFFERED, Environment::read); // the loader would open the files that these name
  }

  private static void checkVariables(Config release, Function<Map<String, String>, Config> reader) {
    Config variables = release.getConfig("variables");
    Map<String, String> environment = new HashMap<>();
    variables
        .root()
        .keySet()
        .forEach(name -> environment.put(name, variables.getString(name + ".given")));
    Config read = reader.apply(environment);
    for (String name : environment.keySet()) {
      String key = variables.getString(name + ".key");
      assertThat(
              key.endsWith(".members")
                  ? read.getConfigList(key).get(0).getString("host")
                  : read.getString(key))
          .as(name)
          .isEqualTo(key.endsWith(".members") ? "127.0.0.1" : environment.get(name));
    }
  }

  @Test
  void the_variables_without_a_key_are_known() {
    assertThat(OFFERED.getStringList("other-variables")).allMatch(Environment::isKnown);
  }

  @Test
  void the_variable_for_the_file_and_the_flag_name_it() throws Exception {
    for (String variable : List.of("PEKKO_RAFT_CONFIG", "")) {
      ProcessBuilder node = java(Main.class.getName());
      if (variable.isEmpty()) {
        node.command().addAll(List.of("--config", "none.conf"));
      } else {
        node.environment().put(variable, "none.conf");
      }
      assertThat(output(node)).contains("none.conf does not exist");
    }
  }

  static Stream<String> commands() {
    return OFFERED.getObject("commands").keySet().stream();
  }

  /** It complains of the last argument alone, so it has understood those before. */
  @ParameterizedTest
  @MethodSource("commands")
  void each_command_takes_its_arguments(String command) throws Exception {
    Matcher main =
        Pattern.compile("io\\.pekkoraft\\.\\S+")
            .matcher(Files.readString(ROOT.resolve("bin").resolve(command)));
    assertThat(main.find()).isTrue();
    ProcessBuilder process = java(main.group());
    process.command().addAll(List.of(OFFERED.getString("commands." + command).split(" ")));
    process.command().addAll(List.of("--not-one-of-its-arguments", "x"));
    assertThat(output(process)).containsPattern("unknown.*--not-one-of-its-arguments");
  }

  @Test
  void each_command_explains_itself_without_building_anything() throws Exception {
    try (Stream<Path> commands = Files.list(ROOT.resolve("bin"))) {
      for (Path command : commands.toList()) {
        ProcessBuilder help = new ProcessBuilder("bash", command.toString(), "--help");
        String name = command.getFileName().toString();
        // The help of raft comes from the program, which the script would have to build.
        String said = name.equals("raft") ? raft("--help") : output(help.redirectErrorStream(true));
        assertThat(said).startsWith("usage: " + name);
        String offered = "commands." + name;
        assertThat((OFFERED.hasPath(offered) ? OFFERED.getString(offered) : "").split(" "))
            .filteredOn(argument -> argument.startsWith("--"))
            .allMatch(said::contains);
      }
    }
  }

  @Test
  void run_node_has_its_flags() throws IOException {
    String script = Files.readString(ROOT.resolve("bin/run-node"));
    assertThat(OFFERED.getStringList("run-node")).allMatch(flag -> script.contains(flag + ") "));
  }

  /** It complains of the missing directory, so it has understood the command line. */
  @Test
  void the_raft_tool_takes_its_commands() {
    String missing = temporary.resolve("missing").toString();
    for (String line : OFFERED.getStringList("raft")) {
      String given = line.replace("NEW", temporary.resolve("new").toString());
      assertThat(raft(given.replace("DIR", missing))).as(line).contains(missing);
    }
    for (String option : OFFERED.getStringList("raft-options")) {
      assertThat(raft("status " + option + " x --not-one-of-its-arguments"))
          .as(option)
          .containsPattern("unknown.*--not-one-of-its-arguments");
    }
  }

  private static String raft(String line) {
    ByteArrayOutputStream said = new ByteArrayOutputStream();
    String[] words = line.split(" ", -1);
    String[] rest = Arrays.copyOfRange(words, 1, words.length);
    switch (words[0]) {
      case "recover" -> RecoverTool.run(InputStream.nullInputStream(), said, rest);
      case "restore" -> RestoreTool.run(said, rest);
      default -> RaftTool.run(Map.of(), said, words);
    }
    return said.toString(UTF_8);
  }

  @Test
  void the_log_tool_takes_its_commands() throws IOException {
    List<String> shown = Page.of("docs/storage.md").find("(?m)^bin/log-tool (.*?) +#");
    assertThat(shown).hasSize(4);
    List<String> lines = new ArrayList<>(OFFERED.getStringList("log-tool"));
    shown.forEach(line -> lines.add(line.replace("data/a", "DIR")));
    for (String line : lines) {
      ByteArrayOutputStream said = new ByteArrayOutputStream();
      PrintStream stream = new PrintStream(said, true, UTF_8);
      LogTool.run(line.replace("DIR", temporary.toString()).split(" "), stream, stream);
      assertThat(said.toString(UTF_8)).as(line).contains(temporary.toString());
      assertThat(said.toString(UTF_8)).as(line).doesNotContain("usage", "expected", "unknown");
    }
  }

  @Test
  void the_test_kit_reads_its_properties() throws IOException {
    StringBuilder sources = new StringBuilder();
    try (Stream<Path> files = Files.walk(ROOT.resolve("testkit/src/main/java"))) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        sources.append(Files.readString(file));
      }
    }
    assertThat(OFFERED.getStringList("properties"))
        .allMatch(property -> sources.indexOf("\"" + property + "\"") > 0);
  }

  private ProcessBuilder java(String main) {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of("-XX:TieredStopAtLevel=1", "-Xshare:auto", "-cp"));
    command.add(System.getProperty("java.class.path"));
    command.add(main);
    return new ProcessBuilder(command).directory(temporary.toFile()).redirectErrorStream(true);
  }

  private static String output(ProcessBuilder builder) throws Exception {
    Process process = builder.start();
    process.getOutputStream().close();
    try (InputStream said = process.getInputStream()) {
      String text = new String(said.readAllBytes(), UTF_8);
      assertThat(process.waitFor(60, TimeUnit.SECONDS)).isTrue();
      return text;
    } finally {
      process.destroyForcibly();
    }
  }
}
