package io.pekkoraft.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.cluster.FreePorts;
import io.pekkoraft.testing.Postgresql;
import io.pekkoraft.testing.Program;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs the application {@code other-libraries} with the class paths that Maven resolves for it.
 * Some tests replace one jar with an old version. The test needs {@link Postgresql}.
 *
 * <p>Run it with {@code mvn -Papplications -pl :system-tests -am verify -Dtest=None
 * -Dit.test=OtherLibrariesIT}.
 */
@Tag("extended")
@Tag("applications")
@EnabledIfSystemProperty(named = "raft.applications", matches = ".+")
class OtherLibrariesIT {
  private final Path project = Path.of(System.getProperty("raft.applications"), "other-libraries");
  private final int port = FreePorts.take();

  @TempDir private Path directory;

  @ParameterizedTest
  @ValueSource(strings = {"journal-first", "journal-last", "parent-as-bom"})
  void the_journal_works_beside_kafka_streams_and_the_r2dbc_driver(String build)
      throws IOException {
    try (Postgresql server = new Postgresql(directory)) {
      String output =
          shop(classPath(build))
              .with("streams", "r2dbc", "journal")
              .variable(
                  "SHOP_DATABASE",
                  "r2dbc:postgresql://raft@127.0.0.1:" + server.port() + "/postgres")
              .output();

      assertThat(output.lines()).contains("streams: 2", "r2dbc: 7", "journal: 1");
      assertThat(output).doesNotContain("docs/setup.md");
    }
  }

  @Test
  void a_killed_process_leaves_no_native_library_behind() throws IOException {
    assertThat(shop(classPath("journal-first")).with("journal").output()).contains("journal: 1");

    assertThat(directory.resolve("tmp")).isEmptyDirectory();
  }

  @Test
  void the_oldest_supported_rocksdb_stores_and_recovers_events() throws IOException {
    List<String> jars = with("rocksdbjni", "9.0.0");

    assertThat(shop(jars).with("journal").output().lines()).contains("journal: 1");
    assertThat(shop(jars).with("journal").output().lines()).contains("journal: 2");
  }

  @Test
  void an_old_rocksdb_is_refused() throws IOException {
    assertRefused(
        shop(with("rocksdbjni", "7.9.2")).with("journal"),
        "needs org.rocksdb:rocksdbjni 9.0.0 or newer",
        "in rocksdbjni-7.9.2.jar");
  }

  @Test
  void an_old_slf4j_is_refused() throws IOException {
    assertRefused(
        shop(with("slf4j-api", "1.7.36")).with("journal"),
        "needs org.slf4j:slf4j-api 2.0.0 or newer",
        "in slf4j-api-1.7.36.jar");
  }

  @Test
  void an_old_netty_module_is_reported_but_not_refused() throws IOException {
    assertThat(shop(with("netty-resolver", "4.1.63.Final")).with("journal").output())
        .contains("needs Netty 4.1.65 or newer", "in netty-resolver-4.1.63.Final.jar")
        .contains("Netty's modules have different versions", "netty-resolver=4.1.63.Final")
        .contains("journal: 1");
  }

  @ParameterizedTest
  @ValueSource(strings = {"application.conf", "downing.conf"})
  void an_old_pekko_is_refused(String configuration) throws IOException {
    assertRefused(
        shop(classPath("pekko-1.1"), "-Dconfig.resource=" + configuration).with("journal"),
        "cannot run on Pekko 1.1.5");
  }

  @Test
  void an_import_refuses_to_start_with_an_old_jdbc_plugin() throws IOException {
    assertRefused(
        shop(classPath("old-jdbc")).with("import"),
        "needs pekko-persistence-jdbc 1.1.0 or newer",
        "in pekko-persistence-jdbc_2.13-1.0.0.jar");
  }

  private static void assertRefused(Program shop, String... explanation) {
    Program.Ended ended = shop.run();
    assertThat(ended.output())
        .contains(explanation)
        .doesNotContain("NoClassDefFoundError", "NoSuchMethodError", "skip");
    assertThat(ended.exitCode()).isOne();
  }

  private List<String> classPath(String build) throws IOException {
    String jars = Files.readString(project.resolve(build + "/target/class-path"));
    List<String> path = new ArrayList<>(List.of(jars.split(File.pathSeparator, -1)));
    path.add(0, project.resolve("journal-first/target/classes").toString());
    return path;
  }

  /** The usual class path, with an old version of one jar. */
  private List<String> with(String artifact, String version) throws IOException {
    List<String> path = classPath("journal-first");
    assertThat(path.removeIf(jar -> jar.contains("/" + artifact + "/"))).isTrue();
    path.add(project.resolve("target/old/" + artifact + "-" + version + ".jar").toString());
    return path;
  }

  private Program shop(List<String> classPath, String... moreOptions) throws IOException {
    List<String> options = new ArrayList<>(List.of(moreOptions));
    options.add("-Xmx256m");
    options.add("-XX:TieredStopAtLevel=1");
    options.add("-Djava.io.tmpdir=" + Files.createDirectories(directory.resolve("tmp")));
    return Program.java(String.join(File.pathSeparator, classPath), "shop.Shop", options)
        .withoutVariables(List.of("ROCKSDB_SHAREDLIB_DIR"))
        .variable("SHOP_PORT", port)
        .variable("SHOP_DATA", directory.resolve("data"));
  }
}
