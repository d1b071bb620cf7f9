package io.pekkoraft.cli.demo;

import io.pekkoraft.server.Server;
import java.io.IOException;
import java.nio.file.Path;

/**
 * A node that joins the cluster of {@code bin/run-cluster}: lists it there, and starts it. Its
 * arguments are the cluster's file and the node's name, which is in the environment too.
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
