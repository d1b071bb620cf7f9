package io.pekkoraft.cli;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.testing.Program;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The command {@code raft} on the class path of an application that has no server. */
@Tag("slow")
class ToolAloneIT {
  private static final String ONLY_WITH_THE_SERVER =
      ".*(server/target|server-app|pekko-http|micrometer|prometheus|logback|testkit).*";

  private static Program.Ended raft(Object... arguments) {
    return without(ONLY_WITH_THE_SERVER, RaftCommand.class, arguments);
  }

  private static Program.Ended without(String jars, Class<?> main, Object... arguments) {
    String libraries =
        Stream.of(Program.CLASS_PATH.split(File.pathSeparator))
            .filter(entry -> !entry.matches(jars))
            .collect(joining(File.pathSeparator));
    return Program.java(libraries, main.getName(), List.of("-XX:TieredStopAtLevel=1"))
        .with(arguments)
        .run();
  }

  @Test
  void a_command_does_not_complain_of_a_missing_logger(@TempDir Path temp) throws IOException {
    Path missing = temp.resolve("missing.conf");
    // The command reads its configuration only after it has reached the member's port.
    try (ServerSocket member = new ServerSocket(0, 10, InetAddress.ofLiteral("127.0.0.1"))) {
      String address = "127.0.0.1:" + member.getLocalPort();
      Program.Ended ended = raft("status", "--member", address, "--config", missing);
      assertThat(ended.exitCode()).as(ended.output()).isEqualTo(2);
      assertThat(ended.output()).contains(missing + " does not exist").doesNotContain("SLF4J");
    }
  }

  @Test
  void the_migration_names_the_artifact_that_it_needs() {
    Program.Ended ended =
        without(".*(journal/target|journal-plugin).*", MigrateJournal.class, "--help");
    assertThat(ended.exitCode()).as(ended.output()).isEqualTo(2);
    assertThat(ended.output()).hasLineCount(1).contains("pekko-raft-journal-plugin");
  }

  @Test
  void raft_server_names_the_artifact_that_it_needs() {
    Program.Ended ended = raft("server");
    assertThat(ended.exitCode()).as(ended.output()).isEqualTo(2);
    assertThat(ended.output()).hasLineCount(1).contains("io.pekkoraft:pekko-raft-server-app");
  }

  @Test
  void raft_server_names_the_libraries_that_a_starter_for_scala_does_not_bring() {
    Program.Ended ended =
        without(
            ".*(pekko-http|micrometer|prometheus|logback|testkit).*", RaftCommand.class, "server");
    assertThat(ended.exitCode()).as(ended.output()).isEqualTo(2);
    assertThat(ended.output())
        .hasLineCount(1)
        .contains("org.apache.pekko:pekko-http and io.micrometer:micrometer-registry-prometheus");
  }
}
