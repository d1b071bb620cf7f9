package io.pekkoraft.bootstrap.local;

/** The released main class of {@code bin/run-node ID --join}. */
public final class JoiningNode {
  private JoiningNode() {}

  public static void main(String[] arguments) {
    io.pekkoraft.cli.demo.DemoJoiningNode.main(arguments);
  }
}
