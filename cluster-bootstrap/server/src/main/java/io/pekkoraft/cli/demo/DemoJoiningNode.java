package io.pekkoraft.cli.demo;

import io.pekkoraft.server.Server;
import java.io.IOException;
import java.nio.file.Path;

/**
 * Adds a node to the cluster file of {@code bin/run-cluster}, and starts the node. The arguments
 * are the file and the node's id. The id must also be set in the environment.
 */
public final class DemoJoiningNode {
  private static final int WRONG_USE = 2;

  private DemoJoiningNode() {}

  public static void main(String[] arguments) {
    try {
      boolean witness = Boolean.parseBoolean(System.getenv("PEKKO_RAFT_WITNESS"));
      ClusterFile.add(Path.of(arguments[0]), arguments[1], witness);
    } catch (IOException wrong) {
      System.err.println("run-node: " + wrong.getMessage());
      System.exit(WRONG_USE);
    }
    Server.main(new String[] {"--config", arguments[0]});
  }
}
