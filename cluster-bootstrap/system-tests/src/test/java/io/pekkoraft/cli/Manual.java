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
 * Runs the shell commands of a manual page in a separate directory with a copy of the project's
 * {@code bin}. A test names each command in page order, and fails if the page shows a different
 * one.
 */
final class Manual implements AutoCloseable {
  private static final Path PROJECT = Checkout.ROOT;
  private static final int PORTS = 12;
  private static final String FENCE = "```";

  private final Path directory;
  private final Map<String, List<String>> commands = new LinkedHashMap<>();
  private final Map<String, String> replacements = new HashMap<>();
  private final List<RunningProgram> running = new ArrayList<>();
  private final int port = FreePorts.takeConsecutive(PORTS);
  private final int httpPort = FreePorts.takeConsecutive(PORTS);
  private String exported = "";

  /**
   * @param page the page's path, relative to the project root
   * @param directory the directory in which the commands run, which has to be empty
   */
  Manual(String page, Path directory) throws IOException {
    this.directory = directory;
    addPage(page);
    for (int i = 0; i < 3; i++) {
      substitute("127.0.0.1:" + (8081 + i), "127.0.0.1:" + (httpPort + i));
    }
    Path bin = Files.createDirectories(directory.resolve("bin"));
    try (Stream<Path> scripts = Files.list(PROJECT.resolve("bin"))) {
      for (Path script : scripts.toList()) {
        Files.copy(script, bin.resolve(script.getFileName()));
      }
    }
    Files.writeString(bin.resolve("java-node"), javaNode()); // the copied script stays executable
  }

  /**
   * Returns a replacement for {@code bin/java-node} that skips the build, and uses the test's class
   * path, free ports and long timeouts.
   */
  private String javaNode() {
    return """
    #!/usr/bin/env bash
    case "$*" in
      *.RunClusterCommand*) set -- "$@" --port %d --http-port %d ;;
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

  /** Adds the commands of another page. */
  void addPage(String page) throws IOException {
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

  /** Returns the first node's remoting port. */
  int port() {
    return port;
  }

  /** Returns the first node's HTTP port. */
  int httpPort() {
    return httpPort;
  }

  /** Returns a client of the first node. */
  NodeClient first() {
    return new NodeClient("127.0.0.1:" + httpPort);
  }

  /** Writes a key with itself as the value, retrying until the first node accepts it. */
  void write(String key) {
    byte[] value = key.getBytes(UTF_8);
    Waiting.until(
        key + " is written",
        () ->
            first().put(key, value).handle((a, f) -> f == null && a.statusCode() / 100 == 2).join(),
        () -> "");
  }

  /** Replaces a piece of text, such as an example address, in all later commands. */
  void substitute(String example, String here) {
    replacements.put(example, here);
  }

  /** Starts a command in the background. It must be the section's next command. */
  RunningProgram begin(String section, String command) throws IOException {
    List<String> next = commands.getOrDefault(section, List.of());
    assertThat(next).as("the remaining commands of '%s'", section).startsWith(command);
    next.remove(0);
    if (next.isEmpty()) {
      commands.remove(section);
    }
    return begin(command);
  }

  /** Starts a command in the background, without comparing it with the page. */
  RunningProgram begin(String command) throws IOException {
    String here = command;
    for (Map.Entry<String, String> one : replacements.entrySet()) {
      here = here.replace(one.getKey(), one.getValue());
    }
    RunningProgram tool = Program.of("bash", "-c", exported + here).in(directory).start();
    running.add(tool);
    return tool;
  }

  /** Runs the section's next command, requires success, and returns the output. */
  String type(String section, String command) throws IOException, InterruptedException {
    if (command.startsWith("export ")) {
      exported += command + "\n";
    }
    return end(begin(section, command));
  }

  /** Runs a command without comparing it with the page, and returns the output. */
  String type(String command) throws IOException, InterruptedException {
    return end(begin(command));
  }

  private String end(RunningProgram tool) throws InterruptedException {
    try {
      assertThat(tool.awaitEnd()).as(tool.output()).isZero();
    } catch (AssertionError failed) { // The cause is usually in another process's output.
      running.forEach(one -> System.out.println("--- pid " + one.pid() + "\n" + one.output()));
      throw failed;
    }
    return tool.output();
  }

  /** Returns the commands that have not been run, by section. */
  Map<String, List<String>> remainingCommands() {
    return commands;
  }

  /** Stops the programs in reverse order, so separately started nodes stop before their cluster. */
  @Override
  public void close() {
    for (int i = running.size() - 1; i >= 0; i--) {
      running.get(i).close();
    }
  }
}
