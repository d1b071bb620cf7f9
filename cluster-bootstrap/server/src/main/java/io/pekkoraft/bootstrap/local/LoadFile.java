package io.pekkoraft.bootstrap.local;

import io.pekkoraft.cli.command.Launcher;
import io.pekkoraft.cli.load.LoadCommand;

/** The main class of {@code bin/load}. Earlier releases published this name. */
public final class LoadFile {
  private LoadFile() {}

  public static void main(String[] arguments) {
    Launcher.exit(new LoadCommand(), arguments);
  }
}
