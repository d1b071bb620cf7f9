package io.pekkoraft.bootstrap.local;

import java.io.OutputStream;
import java.util.Map;

/** The released main class of {@code bin/raft}. */
public final class RaftTool {
  private RaftTool() {}

  public static void main(String[] arguments) {
    io.pekkoraft.cli.RaftTool.main(arguments);
  }

  /** Returns the exit code. */
  public static int run(OutputStream out, String... arguments) {
    return run(System.getenv(), out, arguments);
  }

  /** The same in another environment. */
  public static int run(Map<String, String> variables, OutputStream out, String... arguments) {
    return io.pekkoraft.cli.RaftTool.run(variables, out, arguments);
  }
}
