package io.pekkoraft.cli.offline;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pekkoraft.cli.command.Console;
import io.pekkoraft.cli.command.Subcommand;
import io.pekkoraft.persistence.tool.LogAction;
import io.pekkoraft.persistence.tool.LogTool;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code raft log}: the commands of {@link LogTool}. */
@Command(
    name = "log",
    description = {
      "Check, print or repair the log and the snapshots of a stopped node.",
      "Exit codes: 0 all is well, 1 a torn last write (never acknowledged; the next start cuts it"
          + " off), 2 usage error, 3 damaged data, 4 the directory is in use, 5 the data was"
          + " written by a later version, 6 the directory cannot be read or written."
    },
    footer = {"  raft log verify data/a", "  raft log repair --torn-tail data/a"})
public final class LogCommand extends Subcommand {
  @Parameters(
      index = "0",
      paramLabel = "ACTION",
      description = {
        "verify: run the checks that a node runs at startup.",
        "dump: print each batch and record as JSON.",
        "stats: print sizes and numbers as JSON.",
        "repair: cut off a torn last write. Only this action changes files."
      })
  LogAction action = LogAction.VERIFY;

  @Parameters(
      index = "1",
      paramLabel = "DIR",
      description = "A data directory, one of its subdirectories, or a copy of either.")
  Path directory = Path.of("");

  @Option(
      names = "--torn-tail",
      description =
          "Required with repair. A torn last write is the only damage that can be repaired.")
  boolean tornTail;

  @Override
  protected boolean printsData() {
    return true;
  }

  @Override
  protected int run(Console console) {
    if (tornTail != (action == LogAction.REPAIR)) {
      throw new IllegalArgumentException("repair and --torn-tail must be given together");
    }
    if (!console.isJson() || action.printsLines()) {
      return LogTool.run(action, directory, console.out(), console.err());
    }
    ByteArrayOutputStream said = new ByteArrayOutputStream();
    PrintStream report = new PrintStream(said, true, UTF_8);
    int code = LogTool.run(action, directory, report, report);
    console.result(
        Map.of("exitCode", code, "report", said.toString(UTF_8).lines().toList()), List.of());
    return code;
  }
}
