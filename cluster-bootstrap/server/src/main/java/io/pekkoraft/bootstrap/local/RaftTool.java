package io.pekkoraft.bootstrap.local;

import io.pekkoraft.cli.RaftCommand;
import io.pekkoraft.cli.command.Console;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Map;

/** The released main class of {@code bin/raft}. */
public final class RaftTool {
  private RaftTool() {}

  public static void main(String[] arguments) {
    RaftCommand.main(arguments);
  }

  /** Returns the exit code. The stream also gets what would go to standard error. */
  public static int run(OutputStream out, String... arguments) {
    return run(System.getenv(), out, arguments);
  }

  /** The same in another environment. */
  public static int run(Map<String, String> variables, OutputStream out, String... arguments) {
    return RaftCommand.run(
        new Console(variables, InputStream.nullInputStream(), out, out), arguments);
  }
}
