package io.pekkoraft.server.demo;

import io.pekkoraft.cli.command.Console;
import io.pekkoraft.cli.command.Launcher;
import io.pekkoraft.cli.command.Subcommand;
import io.pekkoraft.cli.local.Commands;
import java.io.IOException;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The options of {@code bin/run-cluster}. */
@Command(name = "run-cluster", description = "Run a group on this machine until Ctrl-C.")
public final class RunClusterCommand extends Subcommand {
  private static final int MAX_NODES = 9;
  private static final int MAX_PORT = 65_000;

  @Option(
      names = "--data",
      paramLabel = "DIR",
      description = "The directory for the configuration and the nodes' data. Default: data.")
  Path data = Commands.DEFAULT_DATA;

  @Option(names = "--fresh", description = "Delete the nodes' data first.")
  boolean fresh;

  @Option(names = "--nodes", paramLabel = "N", description = "The number of nodes. Default: 3.")
  int nodes = 3;

  @Option(
      names = "--port",
      paramLabel = "PORT",
      description =
          "The first node's remoting port. The other nodes use the following ports. Default:"
              + " 2551.")
  int port = 2551;

  @Option(
      names = "--http-port",
      paramLabel = "PORT",
      description =
          "The first node's HTTP port. The other nodes use the following ports. Default: 8081.")
  int httpPort = 8081;

  /** The main method of {@code bin/run-cluster}. */
  public static void main(String[] arguments) {
    Launcher.exit(RunClusterCommand::new, arguments);
  }

  @Override
  protected int run(Console console) throws IOException, InterruptedException {
    requireAtMost(MAX_NODES, "--nodes", nodes);
    requireAtMost(MAX_PORT, "--port", port);
    requireAtMost(MAX_PORT, "--http-port", httpPort);
    return new DemoCluster(this, console).run();
  }

  private static void requireAtMost(int most, String option, int value) {
    if (value < 1 || value > most) {
      throw new IllegalArgumentException(
          option + " must be a number from 1 to " + most + ", but is " + value);
    }
  }
}
