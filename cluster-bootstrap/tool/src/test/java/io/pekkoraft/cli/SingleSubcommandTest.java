package io.pekkoraft.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pekkoraft.cli.command.Console;
import io.pekkoraft.cli.command.Launcher;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/** {@code raft} builds only the named subcommand, which must behave as it does among all. */
final class SingleSubcommandTest {
  /** Without arguments, these commands ask at most the nodes that the environment names. */
  private static final Set<String> HARMLESS =
      Set.of("status", "health", "members", "why", "groups", "list", "journal", "server", "help");

  private static final Map<String, CommandLine> COMMANDS =
      new CommandLine(new RaftCommand()).getSubcommands();

  @Test
  void output_and_exit_code_are_those_of_the_whole_command() {
    SoftAssertions softly = new SoftAssertions();
    try (MockNodes nodes = new MockNodes("a")) {
      Map<String, String> variables = Map.of("PEKKO_RAFT_TOOL_NODES", nodes.address("a"));
      for (String line : lines()) {
        String[] words = line.split(" ");
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        Console console = new Console(variables, InputStream.nullInputStream(), out, err);
        int code = Launcher.run(new RaftCommand(), console, words);
        softly
            .assertThat(Run.raft(variables, new byte[0], (Object[]) words))
            .as(line)
            .isEqualTo(new Run(code, out.toString(UTF_8), err.toString(UTF_8)));
      }
    }
    softly.assertAll();
  }

  private static List<String> lines() {
    List<String> lines = new ArrayList<>();
    COMMANDS.forEach((name, command) -> {
      Stream.of("--help", "-h", "--version", "-V", "--wrong")
          .forEach(option -> lines.add(name + " " + option));
      if (HARMLESS.contains(name) || !command.getCommandSpec().requiredArgs().isEmpty()) {
        lines.add(name);
      }
      for (String inner : command.getSubcommands().keySet()) {
        Stream.of("--help", "--wrong").forEach(one -> lines.add(name + " " + inner + " " + one));
      }
    });
    return lines;
  }
}
