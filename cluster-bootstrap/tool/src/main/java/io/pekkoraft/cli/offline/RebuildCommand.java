package io.pekkoraft.cli.offline;

import io.pekkoraft.cli.admin.RequestFailedException;
import io.pekkoraft.cli.command.Console;
import io.pekkoraft.cli.command.Subcommand;
import io.pekkoraft.cluster.OperatorException;
import java.io.IOException;
import java.util.Set;
import java.util.TreeSet;
import picocli.CommandLine.Option;

/**
 * The base class of {@code raft recover} and {@code raft restore}, which both prepare a data
 * directory from which a node restarts its groups.
 */
abstract class RebuildCommand extends Subcommand {
  static final String OLD_HOLDERS =
      "Clients may still rely on locks and leases that the new group does not know about, so it"
          + " first waits for their time to live, up to five minutes. Make sure that the old group"
          + " has stopped. If a time to live is longer than that, or longer than any that the new"
          + " group knows of, let it pass before you start the new group.";

  static final String REPLACES_RUNNING =
      "When this node starts, it replaces %s on all nodes, even if they still work there. Writes"
          + " that exist only on those nodes are then lost.";

  static final String OTHERS_REJOIN =
      "The other nodes keep their data directories. They set their copies of these groups aside,"
          + " and rejoin by themselves";

  static final String OTHERS_JOIN =
      "each with an empty data directory and pekko-raft.node.join = true (for the local cluster:"
          + " bin/run-node ID --join). Rename their old directories and keep them, since they may"
          + " have the only copy of later writes";

  @Option(
      names = "--group",
      split = ",",
      paramLabel = "NAME",
      description = "Replace only these groups, such as one partition. The others keep their data.")
  Set<String> groups = new TreeSet<>();

  abstract int rebuild(Console console) throws IOException;

  @Override
  protected final int run(Console console) {
    try {
      return rebuild(console);
    } catch (OperatorException refused) {
      console.fail(
          "nothing was changed", RequestFailedException.refused("Refused", refused.getMessage()));
      return refused.exitCode() == OperatorException.CONFIGURATION ? WRONG_USE : NOT_DONE;
    } catch (IOException failed) {
      // For subclasses of IOException, the message may be only a path, so print the type too.
      boolean isSentence = failed.getClass() == IOException.class;
      throw RequestFailedException.refused(
          "NotWritten", String.valueOf(isSentence ? failed.getMessage() : failed));
    }
  }
}
