package io.pekkoraft.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.testing.Checkout;
import io.pekkoraft.testing.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the arguments that the scripts pass to Java, using a fake {@code java} that prints them.
 */
class JavaNodeScriptTest {
  private static final List<String> VARIABLES =
      List.of("JAVA_OPTS", "JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS");

  @TempDir Path temp;
  private Path home = Path.of("");

  @BeforeEach
  void install() throws IOException {
    home = Files.createDirectories(temp.resolve("pekko raft/bin")).toRealPath().resolve("..");
    for (String name :
        List.of(
            "java-node", "class-archive", "raft", "load", "log-tool", "run-cluster", "run-node")) {
      Path script = home.resolve("bin").resolve(name);
      Files.copy(Checkout.file("bin/" + name), script, StandardCopyOption.COPY_ATTRIBUTES);
      Path link = Files.createDirectory(temp.resolve(name)).resolve("link");
      Files.createSymbolicLink(link, Path.of("../pekko raft/bin", name));
    }
    Path java = Files.createDirectories(temp.resolve("a jre/bin")).resolve("java");
    Files.writeString(java, "#!/bin/sh\nprintf '%s\\n' \"$@\"\n");
    assertThat(java.toFile().setExecutable(true)).isTrue();
  }

  private List<String> run(int code, Map<String, String> environment, String... command) {
    Program.Ended script =
        Program.of(temp.resolve(command[0]).resolve("link"))
            .with(List.of(command).subList(1, command.length))
            .in(temp)
            .withoutVariables(VARIABLES)
            .variable("JAVA_HOME", temp.resolve("a jre"))
            .variable("CACHE_DIRECTORY", temp.resolve("cache"))
            .variables(environment)
            .run();
    assertThat(script.exitCode()).as(script.output()).isEqualTo(code);
    return script.output().lines().toList();
  }

  private List<String> collectors(Map<String, String> environment, String... command)
      throws Exception {
    return run(0, environment, command).stream().filter(word -> word.endsWith("GC")).toList();
  }

  @ParameterizedTest
  @ValueSource(strings = {"java-node", "raft", "load", "log-tool", "run-cluster", "run-node"})
  void a_script_finds_the_libraries_through_a_link_and_in_a_path_with_spaces(String script)
      throws Exception {
    assertThat(run(0, Map.of(), script, "a")).containsSequence("-cp", home.normalize() + "/lib/*");
  }

  @Test
  void the_collector_is_g1_unless_the_user_selects_another_one() throws Exception {
    assertThat(collectors(Map.of(), "java-node", "Main")).containsExactly("-XX:+UseG1GC");
    assertThat(collectors(Map.of(), "java-node", "-XX:+UseZGC", "Main"))
        .containsExactly("-XX:+UseZGC");
    for (String variable : VARIABLES) {
      assertThat(collectors(Map.of(variable, "-XX:+UseZGC"), "java-node", "-XX:+UseG1GC", "Main"))
          .as(variable)
          .doesNotContain("-XX:+UseG1GC");
    }
  }

  @Test
  void java_opts_follow_the_other_jvm_options_and_program_arguments_are_unchanged()
      throws Exception {
    Map<String, String> options = Map.of("JAVA_OPTS", "-Xmx2g  -Xlog:gc*");
    assertThat(run(0, options, "java-node", "-Xmx1g", "--add-opens", "a/b=c", "Main", "x y"))
        .containsSequence("-Xmx1g", "--add-opens", "a/b=c", "-XX:+UseG1GC")
        .containsSequence("-Xmx2g", "-Xlog:gc*", "Main", "x y");
  }

  /**
   * Returns the JVM option that records classes for a class data sharing (CDS) archive, without the
   * numeric suffix of its file name. The list is empty if the script passes no such option.
   */
  private List<String> archive(Map<String, String> environment, String command) {
    return run(0, environment, "raft", command).stream()
        .filter(word -> word.startsWith("-XX:DumpLoadedClassList="))
        .map(word -> word.replaceFirst("-\\d+\\.loaded$", ""))
        .toList();
  }

  @Test
  void a_server_gets_a_new_cds_archive_when_its_jars_or_its_heap_size_change() throws Exception {
    Path jar = Files.writeString(Files.createDirectory(home.resolve("lib")).resolve("a.jar"), "1");
    List<String> first = archive(Map.of(), "server");

    assertThat(first).hasSize(1).isEqualTo(archive(Map.of("JAVA_OPTS", "-Da=b"), "server"));
    assertThat(archive(Map.of("JAVA_OPTS", "-Xmx40g"), "server")).hasSize(1).isNotEqualTo(first);
    Files.writeString(jar, "22");
    assertThat(archive(Map.of(), "server")).hasSize(1).isNotEqualTo(first);

    String failed = archive(Map.of("JAVA_OPTS", "-Xmx1g"), "server").get(0).split("=", 2)[1];
    Files.createFile(Path.of(failed + ".log"));
    assertThat(archive(Map.of("JAVA_OPTS", "-Xmx1g"), "server"))
        .as("no new attempt after a failed archive")
        .isEmpty();
    assertThat(archive(Map.of("JAVA_OPTS", "@options"), "server")).isEmpty();
    assertThat(archive(Map.of(), "status")).hasSize(1).isNotEqualTo(archive(Map.of(), "server"));
    assertThat(archive(Map.of("JAVA_OPTS", "-Xshare:auto"), "server")).isEmpty();
    assertThat(archive(Map.of("CACHE_DIRECTORY", jar + "/cache"), "server")).isEmpty();
  }

  @Test
  void a_mistyped_option_is_reported_by_the_real_java() throws Exception {
    Map<String, String> real = Map.of("JAVA_HOME", System.getProperty("java.home"));
    run(0, real, "java-node", "-version");
    assertThat(run(1, real, "java-node", "-XX:+ExitOnOutOfMemory", "-version"))
        .anyMatch(line -> line.contains("Unrecognized VM option 'ExitOnOutOfMemory'"));
  }

  @Test
  void the_script_says_what_to_install_if_java_is_missing() throws Exception {
    assertThat(run(2, Map.of("JAVA_HOME", temp.toString()), "java-node", "Main"))
        .singleElement()
        .asString()
        .contains("Java 25", "JAVA_HOME");
  }
}
