package io.pekkoraft.bootstrap.local;

/** The released main class of {@code bin/run-cluster}. */
public final class LocalCluster {
  private LocalCluster() {}

  public static void main(String[] arguments) {
    io.pekkoraft.cli.LocalCluster.main(arguments);
  }
}
