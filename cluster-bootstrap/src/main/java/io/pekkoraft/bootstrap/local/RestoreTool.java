package io.pekkoraft.bootstrap.local;

import java.io.OutputStream;

/** The released main class of {@code bin/raft restore}. */
public final class RestoreTool {
  private RestoreTool() {}

  public static void main(String[] arguments) {
    io.pekkoraft.cli.RestoreTool.main(arguments);
  }

  /** Returns the exit code. */
  public static int run(OutputStream out, String... arguments) {
    return io.pekkoraft.cli.RestoreTool.run(out, arguments);
  }
}
