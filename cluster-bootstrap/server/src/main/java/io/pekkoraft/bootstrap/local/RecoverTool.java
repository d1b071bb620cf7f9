package io.pekkoraft.bootstrap.local;

import io.pekkoraft.cli.command.Console;
import io.pekkoraft.cli.command.Launcher;
import io.pekkoraft.cli.offline.RecoverCommand;
import java.io.InputStream;
import java.io.OutputStream;

/** A main class for {@code bin/raft recover}. Earlier releases published this name. */
public final class RecoverTool {
  private RecoverTool() {}

  public static void main(String[] arguments) {
    Launcher.exit(new RecoverCommand(), arguments);
  }

  /** Runs the command and returns its exit code. */
  public static int run(InputStream in, OutputStream out, String... arguments) {
    return Launcher.run(
        new RecoverCommand(), new Console(System.getenv(), in, out, out), arguments);
  }
}
