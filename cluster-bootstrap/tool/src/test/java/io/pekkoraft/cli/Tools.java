package io.pekkoraft.cli;

import io.pekkoraft.cli.command.Console;
import io.pekkoraft.cli.command.Launcher;
import io.pekkoraft.cli.offline.RecoverCommand;
import io.pekkoraft.cli.offline.RestoreCommand;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Map;

/**
 * Runs commands in this JVM, and returns their exit codes. Standard output and standard error both
 * go to {@code out}.
 */
public final class Tools {
  private Tools() {}

  public static int raft(OutputStream out, String... arguments) {
    return raft(System.getenv(), out, arguments);
  }

  public static int raft(Map<String, String> variables, OutputStream out, String... arguments) {
    return RaftCommand.run(
        new Console(variables, InputStream.nullInputStream(), out, out), arguments);
  }

  public static int recover(InputStream in, OutputStream out, String... arguments) {
    return Launcher.run(
        new RecoverCommand(), new Console(System.getenv(), in, out, out), arguments);
  }

  public static int restore(OutputStream out, String... arguments) {
    return Launcher.run(
        new RestoreCommand(),
        new Console(System.getenv(), InputStream.nullInputStream(), out, out),
        arguments);
  }
}
