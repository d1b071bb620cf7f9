package io.pekkoraft.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.cli.admin.NodeClient;
import io.pekkoraft.cluster.FreePorts;
import io.pekkoraft.testing.Checkout;
import io.pekkoraft.testing.Program;
import io.pekkoraft.testing.RunningProgram;
import io.pekkoraft.testing.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * A page of the manual whose shell commands are typed as they stand there, in a directory of its
 * own that has the project's {@code bin}. A test names each command in the order of the page, and
 * so notices when another one stands there.
 */
final class Manual implements AutoCloseable {
  private static final Path PROJECT = Checkout.ROOT;
  private static final int PORTS = 12;
  private static final String FENCE = "```";

  private final Path directory;
  private final Map<String, List<String>> commands = new LinkedHashMap<>();
  private final Map<String, String> meant = new HashMap<>();
  private final List<RunningProgram> running = new ArrayList<>();
  private final int port = FreePorts.takeInARow(PORTS);
  private final int httpPort = FreePorts.takeInARow(PORTS);
  private String exported = "";

  /**
   * @param page below the project's directory
   * @param directory has to be empty
   */
  Manual(String page, Path directory) throws IOException {
    this.directory = directory;
    turnTo(page);
    for (int i = 0; i < 3; i++) {
      means("127.0.0.1:" + (8081 + i), "127.0.0.1:" + (httpPort + i));
    }
    Path bin = Files.createDirectories(directory.resolve("bin"));
    try (Stream<Path> scripts = Files.list(PROJECT.resolve("bin"))) {
      for (Path script : scripts.toList()) {
        Files.copy(script, bin.resolve(script.getFileName()));
      }
    }
    Files.writeString(bin.resolve("java-node"), javaNode()); // it stays executable
  }

  /**
   * In place of the one that builds: runs what is being tested, listens where nobody does, and has
   * time.
   */
  private String javaNode() {
    return """
    #!/usr/bin/env bash
    case "$*" in
      *.LocalCluster*) set -- "$@" --port %d --http-port %d ;;
      *.RaftCommand\\ lo[gc]* | *.RaftCommand\\ re[cs]* | *.RaftCommand\\ server* | *.RaftCommand\\ load*) ;;
      *.RaftCommand\\ init*) set -- "$@" --wait 300 ;;
      *.RaftCommand*) set -- "$@" --wait 300 --timeout 30 ;;
    esac
    exec '%s' -XX:+UseSerialGC -cp '%s' "$@"
    """
        .formatted(
            port,
            httpPort,
            Path.of(System.getProperty("java.home"), "bin", "java"),
            System.getProperty("java.class.path"));
  }

  /** Goes on with a further page, in the same directory. */
  void turnTo(String page) throws IOException {
    List<String> section = new ArrayList<>();
    String block = "";
    for (String line : Files.readAllLines(PROJECT.resolve(page))) {
      if (!block.isEmpty()) {
        if (line.equals(FENCE)) {
          block = "";
        } else if (block.equals(FENCE) && !line.isBlank()) {
          section.add(line.replaceFirst("\\s+# .*", ""));
        }
      } else if (line.startsWith(FENCE)) {
        block = line;
      } else if (line.startsWith("## ")) {
        section = new ArrayList<>();
        commands.put(line.substring(3), section);
      }
    }
    commands.values().removeIf(List::isEmpty);
  }

  Path directory() {
    return directory;
  }

  /** Where the first node of the cluster listens for the others. */
  int port() {
    return port;
  }

  /** Where it serves HTTP. */
  int httpPort() {
    return httpPort;
  }

  /** Asks the first node of the cluster. */
  NodeClient first() {
    return new NodeClient("127.0.0.1:" + httpPort);
  }

  /** Writes a key, with itself as its value, as soon as the first node takes it. */
  void write(String key) {
    byte[] value = key.getBytes(UTF_8);
    Waiting.until(
        key + " is written",
        () ->
            first().put(key, value).handle((a, f) -> f == null && a.statusCode() / 100 == 2).join(),
        () -> "");
  }

  /** What the page has as an example, and what it is here. */
  void means(String example, String here) {
    meant.put(example, here);
  }

  /** Types a command that does not end by itself. */
  RunningProgram begin(String section, String command) throws IOException {
    List<String> next = commands.getOrDefault(section, List.of());
    assertThat(next).as("what is still to be typed of '%s'", section).startsWith(command);
    next.remove(0);
    if (next.isEmpty()) {
      commands.remove(section);
    }
    return begin(command);
  }

  /** Types what the page says in words, which does not end by itself. */
  RunningProgram begin(String command) throws IOException {
    String here = command;
    for (Map.Entry<String, String> one : meant.entrySet()) {
      here = here.replace(one.getKey(), one.getValue());
    }
    RunningProgram tool = Program.of("bash", "-c", exported + here).in(directory).start();
    running.add(tool);
    return tool;
  }

  /** Types a command, and returns what it has said when it is done. */
  String type(String section, String command) throws IOException, InterruptedException {
    if (command.startsWith("export ")) {
      exported += command + "\n";
    }
    return end(begin(section, command));
  }

  /** Types what the page says in words, and returns what that has said. */
  String type(String command) throws IOException, InterruptedException {
    return end(begin(command));
  }

  private String end(RunningProgram tool) throws InterruptedException {
    try {
      assertThat(tool.awaitEnd()).as(tool.output()).isZero();
    } catch (AssertionError failed) { // the cause is mostly in another terminal
      running.forEach(one -> System.out.println("--- pid " + one.pid() + "\n" + one.output()));
      throw failed;
    }
    return tool.output();
  }

  /** What no test has typed, by section. */
  Map<String, List<String>> left() {
    return commands;
  }

  /** Those that were begun last end first: a cluster waits for nobody else's nodes. */
  @Override
  public void close() {
    for (int i = running.size() - 1; i >= 0; i--) {
      running.get(i).close();
    }
  }
}
