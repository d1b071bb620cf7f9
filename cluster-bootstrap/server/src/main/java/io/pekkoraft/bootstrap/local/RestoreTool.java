package io.pekkoraft.bootstrap.local;

import io.pekkoraft.cli.command.Console;
import io.pekkoraft.cli.command.Launcher;
import io.pekkoraft.cli.offline.RestoreCommand;
import java.io.InputStream;
import java.io.OutputStream;

/** A main class for {@code bin/raft restore}. Earlier releases published this name. */
public final class RestoreTool {
  private RestoreTool() {}

  public static void main(String[] arguments) {
    Launcher.exit(new RestoreCommand(), arguments);
  }

  /** Runs the command and returns its exit code. */
  public static int run(OutputStream out, String... arguments) {
    return Launcher.run(
        new RestoreCommand(),
        new Console(System.getenv(), InputStream.nullInputStream(), out, out),
        arguments);
  }
}
