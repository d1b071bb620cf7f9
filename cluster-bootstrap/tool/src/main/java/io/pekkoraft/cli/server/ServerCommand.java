package io.pekkoraft.cli.server;

import io.pekkoraft.cluster.OperatorException;
import io.pekkoraft.cluster.config.ProductVersion;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.IVersionProvider;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** The command line of the {@link ServerProgram}, which is also {@code raft server}. */
@Command(
    name = "server",
    versionProvider = ServerCommand.Version.class,
    mixinStandardHelpOptions = true,
    synopsisHeading = "usage: ",
    usageHelpWidth = 100,
    descriptionHeading = "%n",
    optionListHeading = "%n",
    description = {
      "Run one node of a group, which serves keys and values over HTTP.",
      "",
      "These variables override their keys in the file:",
      "  PEKKO_RAFT_NODE_ID, PEKKO_RAFT_DATA_DIR, PEKKO_RAFT_CLUSTER, PEKKO_RAFT_GROUP",
      "  PEKKO_RAFT_MEMBERS=a@host:2551/8081,b@host:2552/8082  (a witness ends in /witness)",
      "  PEKKO_RAFT_BIND_HOST, PEKKO_RAFT_HTTP_HOST, PEKKO_RAFT_HTTP_PORT",
      "  PEKKO_RAFT_SECRET or PEKKO_RAFT_SECRET_FILE  the group's secret; raft secret prints one",
      "  PEKKO_RAFT_JOIN=true                  join a group that exists",
      "  PEKKO_RAFT_LEARNER=true               join without voting",
      "  PEKKO_RAFT_WITNESS=true               vote, and keep no data",
      "  PEKKO_RAFT_READMISSION=by-operator    after the loss of a disk, wait for the operator",
      "  PEKKO_RAFT_HTTP_CHANGE_MEMBERS=true   allow changes of the members over HTTP",
      "  PEKKO_RAFT_HTTP_TOKEN_FILE, PEKKO_RAFT_HTTP_CERTIFICATE, PEKKO_RAFT_HTTP_KEY,",
      "  PEKKO_RAFT_HTTP_CLIENT_AUTHORITIES    the files that protect HTTP",
      "  PEKKO_RAFT_LOG_LEVEL                  INFO, or DEBUG to log each message",
      "",
      "Exit codes: 0 stopped on request, 2 invalid configuration, 3 the node cannot safely take"
          + " part in its current state, 4 storage failed while the node ran."
    },
    footerHeading = "%nExamples:%n",
    footer = "  raft server --config /etc/pekko-raft/node.conf")
public final class ServerCommand {
  @Option(
      names = "--config",
      paramLabel = "FILE",
      description =
          "The configuration, in HOCON; see pekko-raft.node in reference.conf. Default:"
              + " PEKKO_RAFT_CONFIG.")
  @Nullable String config;

  /** Returns the value of {@code --config}, or null if that option is not given. */
  public @Nullable String config() {
    return config;
  }

  /** Answers {@code --version}. */
  public static final class Version implements IVersionProvider {
    @Override
    public String[] getVersion() {
      return new String[] {"pekko-raft " + ProductVersion.get()};
    }
  }

  /**
   * Returns the options, or null after handling {@code --help} or {@code --version}.
   *
   * @throws OperatorException if the arguments are invalid
   */
  public static @Nullable ServerCommand parse(String[] arguments) {
    ServerCommand options = new ServerCommand();
    try {
      CommandLine line =
          new CommandLine(options).setCommandName("raft server").setExpandAtFiles(false);
      return CommandLine.printHelpIfRequested(line.parseArgs(arguments)) ? null : options;
    } catch (ParameterException wrong) {
      throw OperatorException.configuration(
          "unknown arguments: "
              + String.join(" ", arguments)
              + ". The options are --config FILE, --version and --help.");
    }
  }
}
