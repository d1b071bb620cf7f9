package io.pekkoraft.cli;

import static java.util.stream.Collectors.joining;

import io.pekkoraft.testing.Program;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Runs the sample {@code examples/carts}, which the Maven profile {@code applications} builds. */
final class CartsSample {
  private CartsSample() {}

  static Path file(String name) {
    return Path.of(System.getProperty("raft.applications"), "carts", name);
  }

  private static String classPath(List<String> furtherJars) {
    return Stream.concat(
            Stream.of(file("target/*"), file("target/dependency/*")), furtherJars.stream())
        .map(Object::toString)
        .collect(joining(":"));
  }

  /** Returns a program that runs one node in a small JVM. */
  static Program node(List<String> furtherJars, List<String> options) {
    return Program.ofJdk("java")
        .with("-Xmx256m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC")
        .with(options)
        .with("-cp", classPath(furtherJars), "carts.Main");
  }

  /** Returns a shell with {@code java}, {@code raft} and the sample's class path. */
  static Program shell(String script) {
    return Program.of("sh", "-c", "raft() { sh \"$RAFT\" \"$@\"; }\n" + script)
        .variable("RAFT", file("raft"))
        .variable(
            "PATH", Path.of(System.getProperty("java.home"), "bin") + ":" + System.getenv("PATH"))
        .variable("CLASSPATH", classPath(List.of()))
        .variable("POD_IP", "")
        .variable("JDK_JAVA_OPTIONS", "-XX:TieredStopAtLevel=1");
  }

  /** Returns a {@link #shell} that answers a prompt with yes, and exits at the first failure. */
  static Program typed(String commands) {
    return shell("set -e; echo yes | {\n" + commands + "\n}");
  }

  /**
   * Condenses the output of {@code raft members} to one string per group. A voter that answers
   * appears as its id, and any other member as its whole table row.
   */
  static List<String> voters(String tables) {
    return Stream.of(tables.split("\n\n", -1)).map(CartsSample::votersOfGroup).toList();
  }

  private static String votersOfGroup(String table) {
    return table
        .lines()
        .filter(line -> line.matches("\\S+ +(leads|votes|witness|learns|leaves) .*"))
        .map(line -> line.replaceFirst(" +(leads|votes) +(has all|lacks) .*", ""))
        .sorted()
        .collect(joining(" "));
  }
}
