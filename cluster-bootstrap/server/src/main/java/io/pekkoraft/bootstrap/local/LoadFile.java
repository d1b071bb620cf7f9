package io.pekkoraft.bootstrap.local;

import io.pekkoraft.cli.command.Launcher;
import io.pekkoraft.cli.load.LoadCommand;

/** The released main class of {@code bin/load}. */
public final class LoadFile {
  private LoadFile() {}

  public static void main(String[] arguments) {
    Launcher.exit(new LoadCommand(), arguments);
  }
}
