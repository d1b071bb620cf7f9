package io.pekkoraft.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValue;
import io.pekkoraft.bootstrap.Main;
import io.pekkoraft.cli.MigrateJournal;
import io.pekkoraft.cli.RaftCommand;
import io.pekkoraft.cli.Tools;
import io.pekkoraft.cluster.Release;
import io.pekkoraft.testing.Checkout;
import io.pekkoraft.testing.Page;
import io.pekkoraft.testing.Program;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/**
 * Checks that existing configurations, scripts and systemd units keep working. Each release has a
 * file {@code offered-settings.conf} in {@code src/test/compatibility}, which lists its settings,
 * variables and arguments. {@code OfferedRoutesTest} checks the HTTP routes, and {@code
 * OfferedCommandsTest} starts the programs that the scripts run.
 */
class OfferedSettingsTest {
  private static final Config DELIBERATE =
      ConfigFactory.parseFile(
          Release.newest().baselines().resolveSibling("changed-defaults.conf").toFile());

  @TempDir Path temporary;

  private static Config read(Release release) {
    return ConfigFactory.parseFile(release.baselines().resolve("offered-settings.conf").toFile());
  }

  @ParameterizedTest
  @MethodSource("io.pekkoraft.cluster.Release#supported")
  void each_key_keeps_its_default(Release release) {
    Config packaged = ConfigFactory.defaultReference();
    Config keys = read(release).withOnlyPath("pekko-raft");
    assertThat(keys.entrySet()).hasSizeGreaterThan(60);
    assertThat(changed(keys, DELIBERATE, packaged)).isEmpty();
  }

  @ParameterizedTest
  @MethodSource("io.pekkoraft.cluster.Release#supported")
  void each_include_file_keeps_its_settings(Release release) {
    Config includes = read(release).getConfig("includes");
    assertThat(includes.root()).hasSizeGreaterThan(3);
    for (String name : includes.root().keySet()) {
      Config packaged = ConfigFactory.parseResources(name + ".conf").resolve();
      String section = "includes." + name;
      Config deliberate =
          DELIBERATE.hasPath(section) ? DELIBERATE.getConfig(section) : ConfigFactory.empty();
      assertThat(changed(includes.getConfig(name), deliberate, packaged)).as(name).isEmpty();
    }
  }

  private static Map<String, String> changed(Config release, Config deliberate, Config packaged) {
    Map<String, String> changed = new TreeMap<>();
    for (Map.Entry<String, ConfigValue> key : release.entrySet()) {
      String path = key.getKey();
      Object expected = valueOf(path, deliberate.hasPathOrNull(path) ? deliberate : release);
      Object now = valueOf(path, packaged);
      if (!now.equals(expected)) {
        changed.put(path, expected + " -> " + now);
      }
    }
    return changed;
  }

  private static boolean isRemoved(String path) {
    return DELIBERATE.hasPathOrNull(path) && DELIBERATE.getIsNull(path);
  }

  private static Object valueOf(String path, Config config) {
    return config.hasPath(path) ? config.getAnyRef(path) : "no key";
  }

  @ParameterizedTest
  @MethodSource("io.pekkoraft.cluster.Release#supported")
  void each_environment_variable_still_sets_its_configuration_key(Release release) {
    Config variables = read(release).getConfig("variables");
    Map<String, String> environment = new HashMap<>();
    variables.root().keySet().stream()
        .filter(name -> !isRemoved(variables.getString(name + ".key")))
        .forEach(name -> environment.put(name, variables.getString(name + ".given")));
    Config read = Environment.read(environment); // The full loader would open files.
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

  @ParameterizedTest
  @MethodSource("io.pekkoraft.cluster.Release#supported")
  void environment_variables_that_set_no_configuration_key_are_still_recognized(Release release) {
    assertThat(read(release).getStringList("other-variables")).allMatch(Environment::isKnown);
  }

  @Test
  void the_configuration_file_can_be_set_by_variable_or_by_flag() {
    assertThat(java(Main.class.getName()).variable("PEKKO_RAFT_CONFIG", "none.conf").run().output())
        .contains("none.conf does not exist");
    assertThat(java(Main.class.getName()).with("--config", "none.conf").run().output())
        .contains("none.conf does not exist");
  }

  @Test
  void each_script_prints_its_usage_without_a_build() throws IOException {
    try (Stream<Path> commands = Files.list(Checkout.file("bin"))) {
      for (Path command : commands.toList()) {
        String name = command.getFileName().toString();
        assertThat(help(name)).startsWith("usage: " + name);
      }
    }
  }

  @ParameterizedTest
  @MethodSource("io.pekkoraft.cluster.Release#supported")
  void each_script_still_offers_its_arguments(Release release) {
    Config scripts = read(release).getConfig("scripts");
    for (String name : scripts.root().keySet()) {
      assertThat(help(name)).contains(scripts.getStringList(name));
    }
  }

  /**
   * Returns a script's help text. The raft tool is called directly, because its script would first
   * have to build the tool.
   */
  private static String help(String command) {
    return command.equals("raft")
        ? raft("--help")
        : Program.of("bash", Checkout.file("bin/" + command), "--help").run().output();
  }

  @ParameterizedTest
  @MethodSource("io.pekkoraft.cluster.Release#supported")
  void each_command_still_has_the_options_of_the_release(Release release) {
    Map<String, List<String>> present = new HashMap<>();
    addOptions(new CommandLine(RaftCommand.class).getCommandSpec(), present);
    addOptions(new CommandLine(MigrateJournal.class).getCommandSpec(), present);
    Config offered = read(release).getConfig("options");
    assertThat(offered.root()).hasSizeGreaterThan(20);
    for (String command : offered.root().keySet()) {
      List<String> kept = new ArrayList<>(offered.getStringList(ConfigUtil.joinPath(command)));
      String removed = ConfigUtil.joinPath("removed-options", command);
      if (DELIBERATE.hasPath(removed)) {
        kept.removeAll(DELIBERATE.getStringList(removed));
      }
      assertThat(present.get(command)).as(command).containsAll(kept);
    }
  }

  /**
   * Collects the options of a command and its subcommands. Appends {@code =} to each option that
   * takes a value.
   */
  private static void addOptions(CommandSpec command, Map<String, List<String>> byCommand) {
    List<String> options = new ArrayList<>();
    command
        .optionsMap()
        .forEach((name, option) -> options.add(option.arity().min() > 0 ? name + "=" : name));
    byCommand.put(command.qualifiedName(), options);
    command.subcommands().values().forEach(next -> addOptions(next.getCommandSpec(), byCommand));
  }

  @ParameterizedTest
  @MethodSource("io.pekkoraft.cluster.Release#supported")
  void the_run_node_script_keeps_its_flags(Release release) throws IOException {
    String script = Files.readString(Checkout.file("bin/run-node"));
    assertThat(read(release).getStringList("run-node"))
        .allMatch(flag -> script.contains(flag + ") "));
  }

  /** An error about the missing directory proves that the command line was parsed. */
  @ParameterizedTest
  @MethodSource("io.pekkoraft.cluster.Release#supported")
  void the_raft_tool_still_accepts_the_commands_of_the_release(Release release) {
    String missing = temporary.resolve("missing").toString();
    for (String line : read(release).getStringList("raft")) {
      String given = line.replace("NEW", temporary.resolve("new").toString());
      assertThat(raft(given.replace("DIR", missing))).as(line).contains(missing);
    }
    for (String option : read(release).getStringList("raft-options")) {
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
      case "recover" -> Tools.recover(InputStream.nullInputStream(), said, rest);
      case "restore" -> Tools.restore(said, rest);
      default -> Tools.raft(Map.of(), said, words);
    }
    return said.toString(UTF_8);
  }

  @ParameterizedTest
  @MethodSource("io.pekkoraft.cluster.Release#supported")
  void the_log_tool_still_accepts_the_commands_of_the_release(Release release) throws IOException {
    List<String> shown = Page.of("docs/storage.md").find("(?m)^bin/log-tool (.*?) +#");
    assertThat(shown).hasSize(4);
    List<String> lines = new ArrayList<>(read(release).getStringList("log-tool"));
    shown.forEach(line -> lines.add(line.replace("data/a", "DIR")));
    for (String line : lines) {
      assertThat(raft("log " + line.replace("DIR", temporary.toString())))
          .as(line)
          .contains(temporary.toString())
          .doesNotContain("usage", "expected", "unknown", "--help");
    }
  }

  @ParameterizedTest
  @MethodSource("io.pekkoraft.cluster.Release#supported")
  void the_test_kit_still_reads_the_system_properties_of_the_release(Release release)
      throws IOException {
    StringBuilder sources = new StringBuilder();
    try (Stream<Path> files = Files.walk(Checkout.file("testkit/src/main/java"))) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        sources.append(Files.readString(file));
      }
    }
    assertThat(read(release).getStringList("properties"))
        .allMatch(property -> sources.indexOf("\"" + property + "\"") > 0);
  }

  private Program java(String main) {
    return Program.java(Program.CLASS_PATH, main, List.of("-XX:TieredStopAtLevel=1")).in(temporary);
  }
}
