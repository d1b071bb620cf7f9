package io.pekkoraft.bootstrap.local;

import java.io.InputStream;
import java.io.OutputStream;

/** The released main class of {@code bin/raft recover}. */
public final class RecoverTool {
  private RecoverTool() {}

  public static void main(String[] arguments) {
    io.pekkoraft.cli.RecoverTool.main(arguments);
  }

  /** Returns the exit code. */
  public static int run(InputStream in, OutputStream out, String... arguments) {
    return io.pekkoraft.cli.RecoverTool.run(in, out, arguments);
  }
}
