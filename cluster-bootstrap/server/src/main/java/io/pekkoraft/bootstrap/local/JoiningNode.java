package io.pekkoraft.bootstrap.local;

/** The main class of {@code bin/run-node ID --join}. Earlier releases published this name. */
public final class JoiningNode {
  private JoiningNode() {}

  public static void main(String[] arguments) {
    io.pekkoraft.cli.demo.DemoJoiningNode.main(arguments);
  }
}
