package io.pekkoraft.cli;

import static java.nio.charset.StandardCharsets.UTF_16;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.cluster.config.ProductVersion;
import io.pekkoraft.testing.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** Tests argument parsing, help, and the files that a command reads before it contacts a node. */
@Tag("slow")
class RaftCommandTest {
  private static final String UNUSED_ADDRESS = "127.0.0.1:1";

  @TempDir Path directory;

  @Test
  void every_command_has_examples_a_json_option_and_an_entry_in_the_manual() throws IOException {
    String manual = Files.readString(Checkout.file("docs/cli.md"));
    Map<String, CommandLine> commands =
        new TreeMap<>(new CommandLine(new RaftCommand()).getSubcommands());
    commands.remove("help");
    commands.forEach((name, command) -> {
      assertThat(command.getUsageMessage())
          .contains("  raft " + name)
          .containsAnyOf("--json", "raft server");
      assertThat(manual).contains("raft " + name);
    });
    assertThat(Run.raft("put", "--help").done())
        .startsWith("usage: raft put ")
        .contains("Examples:");
    assertThat(Run.raft("--help").done()).startsWith("usage: raft ").contains(commands.keySet());
  }

  @Test
  void options_may_precede_a_nested_subcommand() {
    assertThat(Run.raft("--member", UNUSED_ADDRESS, "journal", "events").endsWith(2).err())
        .contains("'ID'")
        .doesNotContain("--member");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "journal --member no-port status --json",
        "journal --json status --member no-port",
        "--limit 5 journal ids --member no-port --json",
        "--prefix status --json journal --after events --member=no-port ids"
      })
  void options_are_accepted_in_any_position(String line) {
    assertThat(Run.raft((Object[]) line.split(" ", -1)).endsWith(2).toString())
        .contains("\"detail\":\"--member takes HOST:PORT");
  }

  @Test
  void the_version_is_shown() {
    assertThat(Run.raft("--version").done()).isEqualTo("pekko-raft " + ProductVersion.get() + "\n");
  }

  @Test
  void a_usage_error_points_to_the_help() {
    assertThat(Run.raft().endsWith(2).err()).startsWith("usage: raft ");
    assertThat(Run.raft("stats").endsWith(2).err())
        .isEqualTo("raft: unknown command stats; see raft --help\n");
    assertThat(Run.raft("status", "--stale").endsWith(2).err())
        .contains("--stale", "raft status --help");
    // "server" must be the first argument, because bin/raft chooses the JVM options from the first
    // argument.
    Run.raft("--config", "node.conf", "server").endsWith(2);
  }

  @Test
  void the_error_for_an_invalid_token_file_names_the_file_but_not_its_content() throws IOException {
    Path file = directory.resolve("token");
    Map<String, String> variables = Map.of("PEKKO_RAFT_HTTP_TOKEN_FILE", file.toString());
    Files.writeString(file, "sesame\nsecond line\n");
    assertThat(
            Run.raft(variables, new byte[0], "status", "--node", UNUSED_ADDRESS)
                .endsWith(2)
                .toString())
        .contains(file.toString(), "more than one line")
        .doesNotContain("sesame");
    Files.writeString(file, "sesame", UTF_16);
    assertThat(
            Run.raft(variables, new byte[0], "get", "k", "--node", UNUSED_ADDRESS)
                .endsWith(2)
                .err())
        .contains(file.toString(), "UTF-8");
  }

  @Test
  void raft_log_passes_on_the_exit_code_of_the_log_tool() {
    assertThat(Run.raft("log", "verify", directory, "--json").endsWith(2).out())
        .startsWith("{\"exitCode\":2,\"report\":[")
        .contains(directory.toString());
    assertThat(Run.raft("log", "repair", directory).endsWith(2).err()).contains("--torn-tail");
  }
}
