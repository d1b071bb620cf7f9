package io.pekkoraft.cli.group;

import io.pekkoraft.cli.admin.ArteryConnection;
import io.pekkoraft.cli.admin.Group;
import io.pekkoraft.cli.admin.Node;
import io.pekkoraft.cli.admin.ProcessGroups;
import io.pekkoraft.cli.admin.RequestFailedException;
import io.pekkoraft.cli.admin.Survey;
import io.pekkoraft.cli.command.Console;
import io.pekkoraft.cli.command.Subcommand;
import io.pekkoraft.cli.options.NodeOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** A command for a running group, which is reached over HTTP or over Artery. */
abstract class GroupCommand extends Subcommand {
  private static final Duration ARTERY_TIMEOUT = Duration.ofSeconds(2);

  @Mixin NodeOptions nodes = new NodeOptions();

  @Option(
      names = "--member",
      order = 52,
      paramLabel = "HOST:PORT",
      description =
          "Ask an application that embeds groups, at the Artery address of any member"
              + " (pekko.remote.artery.canonical). The application needs no HTTP server.")
  String member = "";

  @Option(
      names = "--group",
      order = 53,
      paramLabel = "NAME",
      description =
          "With --member: only this group. Without it, a command covers all groups of the process."
              + " The group behind singletons and leases is \"coordination\".")
  String groupName = "";

  @Option(
      names = "--config",
      order = 54,
      paramLabel = "FILE",
      description =
          "With --member: the application's configuration, if its Artery uses TLS. Default: the"
              + " application.conf on the class path.")
  @Nullable Path config;

  @Option(
      names = "--wait",
      order = 61,
      paramLabel = "SECONDS",
      description = "How long to keep trying a change. Default: 60.")
  Duration wait = Duration.ofSeconds(60);

  abstract int run(Console console, Group group) throws IOException;

  @Override
  protected int run(Console console) throws IOException {
    if (member.isEmpty()) {
      if (!groupName.isEmpty() || config != null) {
        throw new IllegalArgumentException("--group and --config require --member HOST:PORT");
      }
      return run(console, nodes.group(console, defaultTimeout()));
    }
    try (ArteryConnection connection = ArteryConnection.open(member, config, wait)) {
      ProcessGroups groups = connection.groups(member, nodes.timeout(ARTERY_TIMEOUT));
      return groupName.isEmpty()
          ? runWithAll(console, groups)
          : run(console, groups.one(groupName));
    }
  }

  /** Runs if the user has named a process, but no group. */
  int runWithAll(Console console, ProcessGroups groups) throws IOException {
    return groups.areSeveral() ? runWithSeveral(console, groups) : run(console, groups.one(""));
  }

  /**
   * Runs if the process has several groups, and the user has named none of them. The default
   * implementation covers only the first group, so every command that supports {@code --member}
   * must override this method.
   */
  int runWithSeveral(Console console, ProcessGroups groups) throws IOException {
    return run(console, groups.one(""));
  }

  /**
   * Returns how long to wait by default for the other nodes, once the first node has answered over
   * HTTP.
   */
  Duration defaultTimeout() {
    return Duration.ofSeconds(1);
  }

  /** Returns whether the user has named one node by its HTTP address. */
  boolean isOneNode() {
    return member.isEmpty() && nodes.isOneNode();
  }

  /**
   * Returns the nodes to show. With {@code --member}, these are all members. Otherwise they are the
   * nodes that the user named, or by default the nodes of the local cluster.
   */
  List<Node> listed(Survey survey) {
    return member.isEmpty() ? survey.named() : survey.nodes();
  }

  /**
   * Asks all members for their status.
   *
   * @throws RequestFailedException if none answers
   */
  static Survey survey(Group group) {
    Survey survey = group.survey();
    if (survey.answering().isEmpty()) {
      throw survey.noAnswer();
    }
    return survey;
  }
}
