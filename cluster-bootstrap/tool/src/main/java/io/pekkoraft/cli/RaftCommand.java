package io.pekkoraft.cli;

import io.pekkoraft.cli.command.Console;
import io.pekkoraft.cli.command.Launcher;
import io.pekkoraft.cli.command.Subcommand;
import io.pekkoraft.cli.group.BackupCommand;
import io.pekkoraft.cli.group.EffectsCommand;
import io.pekkoraft.cli.group.GroupsCommand;
import io.pekkoraft.cli.group.HealthCommand;
import io.pekkoraft.cli.group.IncidentCommand;
import io.pekkoraft.cli.group.InitCommand;
import io.pekkoraft.cli.group.MemberChanges;
import io.pekkoraft.cli.group.MembersCommand;
import io.pekkoraft.cli.group.SnapshotCommand;
import io.pekkoraft.cli.group.StatusCommand;
import io.pekkoraft.cli.group.WhyCommand;
import io.pekkoraft.cli.journal.JournalCommand;
import io.pekkoraft.cli.load.LoadCommand;
import io.pekkoraft.cli.offline.LogCommand;
import io.pekkoraft.cli.offline.RecoverCommand;
import io.pekkoraft.cli.offline.RestoreCommand;
import io.pekkoraft.cli.offline.SecretCommand;
import io.pekkoraft.cli.server.ServerCommand;
import io.pekkoraft.cli.server.ServerProgram;
import io.pekkoraft.cli.store.DeleteCommand;
import io.pekkoraft.cli.store.GetCommand;
import io.pekkoraft.cli.store.ListCommand;
import io.pekkoraft.cli.store.LockCommand;
import io.pekkoraft.cli.store.PutCommand;
import io.pekkoraft.cli.store.WatchCommand;
import java.util.Arrays;
import java.util.Optional;
import java.util.ServiceLoader;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.HelpCommand;
import picocli.CommandLine.Model.CommandSpec;

/** The command {@code raft}. */
@Command(
    name = "raft",
    versionProvider = ServerCommand.Version.class,
    mixinStandardHelpOptions = true,
    customSynopsis = "raft COMMAND [OPTIONS]",
    description = {
      "Run, use and administer a group of pekko-raft. See raft COMMAND --help.",
      "",
      "Commands contact the servers given with --node, or the application given with --member. By"
          + " default they contact the local cluster of run-cluster. Exit codes: 0 done, 1 not"
          + " done or outcome unknown (the message says which), 2 usage error.",
      "",
      "  PEKKO_RAFT_TOOL_NODES         the default for --node",
      "  PEKKO_RAFT_SECRET             for --member: the group's secret",
      "  PEKKO_RAFT_SECRET_FILE        or a file with it",
      "  PEKKO_RAFT_HTTP_TOKEN_FILE    a file with the token",
      "  PEKKO_RAFT_TOOL_AUTHORITIES   for HTTPS: a PEM file with the authorities to trust",
      "  PEKKO_RAFT_TOOL_CERTIFICATE   for HTTPS: a PEM file with a client certificate",
      "  PEKKO_RAFT_TOOL_KEY           a PEM file with its key"
    },
    commandListHeading = "%nCommands:%n",
    footer = {
      "  raft health --node 10.0.0.1:8080,10.0.0.2:8080",
      "  raft put greeting hello",
      "  raft lock nightly-report -- ./report.sh"
    },
    subcommands = {
      GetCommand.class,
      PutCommand.class,
      DeleteCommand.class,
      ListCommand.class,
      WatchCommand.class,
      LockCommand.class,
      LoadCommand.class,
      SecretCommand.class,
      InitCommand.class,
      HealthCommand.class,
      StatusCommand.class,
      MembersCommand.class,
      GroupsCommand.class,
      WhyCommand.class,
      EffectsCommand.class,
      IncidentCommand.class,
      MemberChanges.Add.class,
      MemberChanges.Remove.class,
      MemberChanges.Replace.class,
      MemberChanges.Transfer.class,
      JournalCommand.class,
      SnapshotCommand.class,
      BackupCommand.class,
      RestoreCommand.class,
      RecoverCommand.class,
      LogCommand.class,
      ServerCommand.class,
      HelpCommand.class
    })
public final class RaftCommand {

  public static void main(String[] arguments) {
    if (arguments.length > 0 && arguments[0].equals("server")) {
      // The server has its own logging and exit codes.
      System.exit(runServer(Arrays.copyOfRange(arguments, 1, arguments.length)));
    } else {
      Launcher.exit(() -> commandFor(arguments), arguments);
    }
  }

  /**
   * Leaves the other subcommands out if the first argument names one. Reading the options of all
   * would take longer than a request.
   */
  private static Object commandFor(String[] arguments) {
    Command raft = RaftCommand.class.getAnnotation(Command.class);
    for (Class<?> subcommand : raft.subcommands()) {
      String name = subcommand.getAnnotation(Command.class).name();
      if (arguments.length > 0
          && arguments[0].equals(name)
          && Subcommand.class.isAssignableFrom(subcommand)) {
        return CommandSpec.create()
            .name(raft.name())
            .addSubcommand(name, new CommandLine(subcommand));
      }
    }
    return new RaftCommand();
  }

  private static int runServer(String[] arguments) {
    Optional<ServerProgram> server = ServiceLoader.load(ServerProgram.class).findFirst();
    if (server.isEmpty()) {
      System.err.println(
          "raft server: this command needs io.pekkoraft:pekko-raft-server-app on the class path");
      return Subcommand.WRONG_USE;
    }
    return server.get().run(arguments);
  }

  /** Runs any command but {@code server}, and returns the exit code. */
  public static int run(Console console, String... arguments) {
    return Launcher.run(commandFor(arguments), console, arguments);
  }
}
