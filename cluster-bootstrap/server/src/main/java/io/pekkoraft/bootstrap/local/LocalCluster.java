package io.pekkoraft.bootstrap.local;

import io.pekkoraft.cli.command.Launcher;
import io.pekkoraft.cli.demo.RunClusterCommand;

/** The main class of {@code bin/run-cluster}. Earlier releases published this name. */
public final class LocalCluster {
  private LocalCluster() {}

  public static void main(String[] arguments) {
    Launcher.exit(new RunClusterCommand(), arguments);
  }
}
