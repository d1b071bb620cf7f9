package io.pekkoraft.cli.options;

import io.pekkoraft.cli.admin.Group;
import io.pekkoraft.cli.admin.HttpAccess;
import io.pekkoraft.cli.admin.HttpAdmin;
import io.pekkoraft.cli.admin.Node;
import io.pekkoraft.cli.command.Console;
import io.pekkoraft.cli.local.ClusterFile;
import io.pekkoraft.cli.local.Commands;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that select the servers to contact over HTTP. */
public final class NodeOptions {
  private static final String VARIABLE = "PEKKO_RAFT_TOOL_NODES";

  @Option(
      names = "--node",
      order = 50,
      paramLabel = "HOST:PORT",
      description =
          "The nodes' HTTP addresses, separated by commas; put https:// before each for HTTPS."
              + " One node is enough, because the others are discovered through it. Default: "
              + VARIABLE
              + ".")
  String nodes = "";

  @Option(
      names = "--data",
      order = 51,
      paramLabel = "DIR",
      description =
          "Ask the cluster that run-cluster has started in DIR. Default: \"data\", unless --node"
              + " or PEKKO_RAFT_TOOL_NODES is set.")
  @Nullable Path data;

  @Option(
      names = "--timeout",
      order = 60,
      paramLabel = "TIME",
      description =
          "How long to wait for the other members once the first member has answered. Default: 1s,"
              + " or 2s with --member.")
  @Nullable Duration timeout;

  /** Returns the directory of the local cluster. */
  public Path data() {
    return data == null ? Commands.DEFAULT_DATA : data;
  }

  public Duration timeout(Duration usual) {
    return timeout == null ? usual : timeout;
  }

  public Group group(Console console) throws IOException {
    return group(console, Duration.ofSeconds(1));
  }

  /**
   * @param defaultTimeout the timeout to use if {@code --timeout} is not given
   */
  public Group group(Console console, Duration defaultTimeout) throws IOException {
    HttpAccess access = new HttpAccess(console.variables());
    List<String> named = addresses(console);
    if (named.isEmpty()) {
      return Group.of(
          ClusterFile.read(data().resolve(ClusterFile.NAME), access), timeout(defaultTimeout));
    }
    return new Group(
        named.stream()
            .map(address -> new Node("", new HttpAdmin(access.node(address)), true))
            .toList(),
        timeout(defaultTimeout));
  }

  /**
   * Returns the addresses that the user gave, or an empty list if the command is for the local
   * cluster.
   */
  public List<String> addresses(Console console) {
    return split(
        nodes.isEmpty() && data == null ? console.variables().getOrDefault(VARIABLE, "") : nodes);
  }

  /** Returns whether {@code --node} names exactly one node. */
  public boolean isOneNode() {
    return split(nodes).size() == 1;
  }

  private static List<String> split(String addresses) {
    return Stream.of(addresses.split(",", -1))
        .map(String::strip)
        .filter(address -> !address.isEmpty())
        .toList();
  }
}
