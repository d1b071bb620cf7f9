package io.pekkoraft.bootstrap.local;

import io.pekkoraft.cli.RaftCommand;
import io.pekkoraft.cli.command.Console;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Map;

/** A main class for {@code bin/raft}. Earlier releases published this name. */
public final class RaftTool {
  private RaftTool() {}

  public static void main(String[] arguments) {
    RaftCommand.main(arguments);
  }

  /**
   * Runs a command and returns its exit code. Standard output and standard error both go to {@code
   * out}.
   */
  public static int run(OutputStream out, String... arguments) {
    return run(System.getenv(), out, arguments);
  }

  /** Runs a command with the given environment variables, and returns its exit code. */
  public static int run(Map<String, String> variables, OutputStream out, String... arguments) {
    return RaftCommand.run(
        new Console(variables, InputStream.nullInputStream(), out, out), arguments);
  }
}
