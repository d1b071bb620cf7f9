package io.pekkoraft.persistence.tool;

import java.io.PrintStream;
import java.nio.file.Path;

/**
 * Inspects logs and snapshots that no process has open, for {@code raft log}. See {@code
 * docs/storage.md}.
 */
public final class LogTool {
  /** No problem was found. */
  static final int OK = 0;

  /** The last write is torn, but no acknowledged data is missing. */
  static final int TORN = 1;

  /** The directory holds nothing that this tool knows. */
  static final int USAGE = 2;

  /** Acknowledged data is damaged. */
  static final int DAMAGED = 3;

  /** Another process has the directory open. */
  static final int IN_USE = 4;

  /** The data has a newer format version. */
  static final int NEWER_FORMAT = 5;

  /** The directory cannot be read or written. */
  static final int IO_ERROR = 6;

  private LogTool() {}

  /** Runs an action and returns its exit code. */
  public static int run(LogAction action, Path directory, PrintStream out, PrintStream err) {
    try {
      return new ToolRun(action, out, err).in(directory);
    } catch (RuntimeException | OutOfMemoryError unexpected) {
      // An uncaught exception would exit with code 1, which means TORN.
      out.flush();
      err.println("log-tool: the inspection failed: " + unexpected);
      return IO_ERROR;
    }
  }
}
