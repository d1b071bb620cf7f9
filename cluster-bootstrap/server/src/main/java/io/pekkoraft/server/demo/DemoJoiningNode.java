package io.pekkoraft.server.demo;

import io.pekkoraft.server.Server;
import java.io.IOException;
import java.nio.file.Path;

/**
 * Adds a node to the configuration file that {@code bin/run-cluster} has written, and starts the
 * node. The arguments are the file and the node's id. The id must also be set in the environment
 * variable {@code PEKKO_RAFT_NODE_ID}.
 */
public final class DemoJoiningNode {
  private static final int WRONG_USE = 2;

  private DemoJoiningNode() {}

  public static void main(String[] arguments) {
    try {
      boolean witness = Boolean.parseBoolean(System.getenv("PEKKO_RAFT_WITNESS"));
      ClusterFileWriter.add(Path.of(arguments[0]), arguments[1], witness);
    } catch (IOException wrong) {
      System.err.println("run-node: " + wrong.getMessage());
      System.exit(WRONG_USE);
    }
    Server.main(new String[] {"--config", arguments[0]});
  }
}
