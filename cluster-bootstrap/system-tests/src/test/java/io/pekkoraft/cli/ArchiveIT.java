package io.pekkoraft.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.cluster.FreePorts;
import io.pekkoraft.cluster.config.ProductVersion;
import io.pekkoraft.testing.Checkout;
import io.pekkoraft.testing.Program;
import io.pekkoraft.testing.RunningProgram;
import io.pekkoraft.testing.Waiting;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the distribution archive from {@code mvn package}, unpacked outside the checkout. */
@Tag("slow")
class ArchiveIT {
  private static final String NAME = "pekko-raft-" + ProductVersion.get();
  private static final HttpClient HTTP = HttpClient.newHttpClient();

  @TempDir static Path temp;

  private final List<RunningProgram> nodes = new ArrayList<>();

  private static Path home() {
    return temp.resolve("my programs").resolve(NAME);
  }

  private static String raft() {
    return temp.resolve("raft").toString();
  }

  @BeforeAll
  static void unpack() throws Exception {
    Path archive = Checkout.file("cluster-bootstrap/target/" + NAME + ".tar.gz");
    assertThat(archive).as("made by mvn package, without -DskipArchive").exists();
    Path directory = Files.createDirectory(temp.resolve("my programs"));
    run("tar", "-xzf", archive.toString(), "-C", directory.toString());
    Files.createSymbolicLink(Path.of(raft()), home().resolve("bin/raft"));
  }

  @AfterEach
  void endNodes() {
    nodes.forEach(RunningProgram::close);
  }

  private static Program program(String... command) {
    return Program.of(List.of(command))
        .in(temp)
        .variable("JAVA_HOME", System.getProperty("java.home"))
        .variable("CACHE_DIRECTORY", "/dev/null/cannot be created")
        // On one processor the JVM would choose the serial GC, so the tests can see whether the
        // start script selects G1.
        .variable("JAVA_OPTS", "-Xmx160m -XX:TieredStopAtLevel=1 -XX:ActiveProcessorCount=1");
  }

  private static String run(String... command) {
    return program(command).output();
  }

  /** Writes the sample configuration with addresses on this machine, and returns its path. */
  private static String configuration(String id, List<Integer> ports) throws IOException {
    String text = Files.readString(home().resolve("conf/node.conf"));
    for (int i = 0; i < 3; i++) {
      text =
          text.replace(
              "host = 10.0.0.%d, port = 2551, http-port = 8080".formatted(i + 1),
              "host = 127.0.0.1, port = %d, http-port = %d"
                  .formatted(ports.get(3 + i), ports.get(i)));
    }
    assertThat(text).doesNotContain("10.0.0.");
    text =
        text.replace("  id = a\n", "  id = " + id + "\n")
            .replace("/etc/pekko-raft/secret", "\"" + temp.resolve("secret") + "\"")
            .replace("/var/lib/pekko-raft", "\"" + temp.resolve("data of " + id) + "\"");
    text += "pekko-raft.node.join = true\n"; // so that it waits for init on loopback too
    return Files.writeString(temp.resolve("node " + id + ".conf"), text).toString();
  }

  private static HttpRequest.Builder request(int port, String path) {
    return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
        .timeout(Duration.ofMinutes(1));
  }

  /** Repeats a request until it succeeds, and returns the body. */
  private String send(HttpRequest.Builder request) {
    List<String> bodies = new ArrayList<>();
    Waiting.until(
        request.build() + " succeeds",
        () ->
            HTTP.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString())
                .handle((answer, failure) ->
                    failure == null && answer.statusCode() < 300 && bodies.add(answer.body()))
                .join(),
        () -> nodes.stream().map(RunningProgram::output).toList());
    return bodies.get(0);
  }

  @Test
  void three_nodes_run_with_the_sample_configuration_and_report_their_version() throws Exception {
    List<Integer> ports = FreePorts.take(6);
    Files.writeString(temp.resolve("secret"), run(raft(), "secret"));
    for (String id : List.of("a", "b", "c")) {
      nodes.add(program(raft(), "server", "--config", configuration(id, ports)).start());
    }
    for (RunningProgram node : nodes) {
      node.awaitOutput("HTTP at");
      node.awaitOutput("raft init --member");
    }
    String member = "127.0.0.1:" + ports.get(3);
    assertThat(
            run(raft(), "init", "--yes", "--member", member, "--config", configuration("a", ports)))
        .contains("formed: kv");
    send(request(ports.get(0), "/kv/greeting").PUT(HttpRequest.BodyPublishers.ofString("hello")));
    assertThat(send(request(ports.get(1), "/kv/greeting"))).isEqualTo("hello");
    assertThat(run(raft(), "get", "greeting", "--node", "127.0.0.1:" + ports.get(2)))
        .isEqualTo("hello");
    assertThat(program(raft(), "members", "--member", member).run().output())
        .contains("needs the group's secret");
    assertThat(run(raft(), "members", "--member", member, "--config", configuration("a", ports)))
        .contains(" leads ");

    String version = ProductVersion.get();
    assertThat(nodes.get(0).output().lines().findFirst().orElseThrow()).contains(version);
    assertThat(send(request(ports.get(0), "/status"))).contains("\"version\":\"" + version + "\"");
    assertThat(send(request(ports.get(0), "/metrics")))
        .containsPattern("pekko_raft_build_info\\{.*version=\"" + version + "\"")
        .contains("G1 Old Gen");

    for (RunningProgram node : nodes) {
      node.terminate();
      assertThat(node.awaitEnd()).as(node.output()).isZero();
    }
  }

  @Test
  void a_restarted_server_and_a_command_use_their_cds_archives_unless_those_are_damaged()
      throws Exception {
    Path cache = Files.createDirectory(temp.resolve("own cache"));
    List<Integer> ports = FreePorts.take(2);
    String member =
        "{ id = a, host = 127.0.0.1, http-port = %d, port = %d }"
            .formatted(ports.get(0), ports.get(1));
    Files.writeString(
        temp.resolve("sole.conf"),
        "pekko-raft.node { id = a, data-dir = sole, members = [" + member + "] }");
    Program server =
        program(home() + "/bin/raft", "server", "--config", "sole.conf")
            .variable("CACHE_DIRECTORY", cache)
            .variable("JDK_JAVA_OPTIONS", "-Xlog:class+load:loaded");

    assertThat(restart(server, ports.get(0))).endsWith(".jar");
    Waiting.until(
        "only the archive is left",
        () -> filesIn(cache).matches("raft-classes-\\d+\\.jsa"),
        () -> filesIn(cache));
    assertThat(restart(server, ports.get(0))).endsWith("shared objects file");

    Path ofCommands = Files.createDirectory(temp.resolve("cache of commands"));
    Program get =
        program(home() + "/bin/raft", "get", "key", "--node", "127.0.0.1:" + ports.get(0))
            .variable("CACHE_DIRECTORY", ofCommands);
    String value = get.output();
    Waiting.until(
        "only the command's archive is left",
        () -> filesIn(ofCommands).matches("raft-classes-\\d+\\.jsa"),
        () -> filesIn(ofCommands));
    damageArchiveIn(ofCommands);
    assertThat(get.output()).contains("value").isEqualTo(value);

    endNodes();
    damageArchiveIn(cache);
    assertThat(restart(server, ports.get(0))).endsWith(".jar");
  }

  private static void damageArchiveIn(Path cache) throws IOException {
    Path archive = cache.resolve(filesIn(cache));
    assertThat(archive.toFile().setWritable(true)).isTrue();
    try (RandomAccessFile file = new RandomAccessFile(archive.toFile(), "rw")) {
      file.seek(1 << 20);
      file.write(new byte[8 << 20]);
    }
  }

  /**
   * Restarts the server, and returns the JVM's log line that says where the main class was loaded
   * from.
   */
  private String restart(Program server, int port) throws IOException {
    endNodes();
    nodes.add(server.start());
    send(request(port, "/kv/key").PUT(HttpRequest.BodyPublishers.ofString("value")));
    return Files.readAllLines(temp.resolve("loaded")).stream()
        .filter(line -> line.contains(" io.pekkoraft.server.Server source"))
        .findAny()
        .orElseThrow();
  }

  private static String filesIn(Path directory) {
    return String.join(" ", directory.toFile().list());
  }

  @Test
  void the_tool_and_the_server_print_their_version() throws Exception {
    assertThat(run(raft(), "--version")).contains(ProductVersion.get());
    assertThat(run(home() + "/bin/java-node", "io.pekkoraft.bootstrap.Main", "--version"))
        .isEqualTo("pekko-raft " + ProductVersion.get());
  }

  @Test
  void the_packaged_reference_conf_has_the_defaults_of_the_core_the_journal_and_the_server()
      throws IOException {
    StringBuilder defaults = new StringBuilder();
    for (String module : List.of("core", "journal", "server")) {
      defaults.append(Files.readString(Path.of("..", module, "src/main/resources/reference.conf")));
    }
    assertThat(Files.readString(home().resolve("conf/reference.conf")))
        .isEqualTo(defaults.toString());
  }

  @Test
  void the_archive_names_the_licenses_of_its_libraries() throws IOException {
    // A line has the form "(LICENSE) NAME (GROUP:ARTIFACT:VERSION - URL)".
    Pattern line = Pattern.compile("\\(.+\\) .+ \\([^:]+:([^:]+):(\\S+) - ");
    List<String> listed =
        line.matcher(Files.readString(home().resolve("THIRD-PARTY.txt")))
            .results()
            .map(library -> library.group(1) + "-" + library.group(2) + ".jar")
            .toList();
    try (Stream<Path> jars = Files.list(home().resolve("lib"))) {
      // The native code of a library is a second jar, which has no line of its own.
      assertThat(jars.map(jar -> jar.getFileName().toString().replace("-native.jar", ".jar")))
          .filteredOn(name -> !name.startsWith("pekko-raft-"))
          .isNotEmpty()
          .hasSameElementsAs(listed);
    }
  }

  @Test
  void bash_completes_a_command() throws Exception {
    String complete =
        """
        source "$1"
        COMP_WORDS=(raft mem) COMP_CWORD=1 COMP_LINE='raft mem'
        _complete_raft
        echo "${COMPREPLY[@]}"
        """;
    assertThat(run("bash", "-c", complete, "bash", home() + "/completion/raft.bash"))
        .isEqualTo("members");
  }

  @Test
  void the_systemd_unit_runs_the_command_that_is_tested_here() throws IOException {
    assertThat(Files.readAllLines(home().resolve("systemd/pekko-raft.service")))
        .contains("ExecStart=/opt/pekko-raft/bin/raft server --config /etc/pekko-raft/node.conf");
  }
}
