package io.pekkoraft.bootstrap.local;

/** The released main class of {@code bin/load}. */
public final class LoadFile {
  private LoadFile() {}

  public static void main(String[] arguments) {
    io.pekkoraft.cli.LoadFile.main(arguments);
  }
}
