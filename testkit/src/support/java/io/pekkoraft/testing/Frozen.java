package io.pekkoraft.testing;

import java.io.IOException;
import java.io.UncheckedIOException;

/** Keeps a process stopped by SIGSTOP until this object is closed. */
public final class Frozen implements AutoCloseable {
  // The shell resumes the process when the shell's input closes, even if this JVM is killed.
  private static final String SCRIPT =
      "trap '' PIPE INT TERM HUP; kill -STOP $0 && echo stopped; read line; kill -CONT $0";

  private final Process shell;

  private Frozen(Process shell) {
    this.shell = shell;
  }

  /** Stops a process that the test has started, directly or through another one. */
  public static Frozen of(long pid) {
    try {
      Process shell =
          new ProcessBuilder("sh", "-c", SCRIPT, Long.toString(pid))
              .redirectErrorStream(true)
              .start();
      String answer = shell.inputReader().readLine();
      if (!"stopped".equals(answer)) {
        shell.getOutputStream().close();
        throw new IOException("SIGSTOP of " + pid + " failed: " + answer);
      }
      return new Frozen(shell);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Sends SIGCONT, and returns when it has been sent. */
  @Override
  public void close() {
    try {
      shell.getOutputStream().close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    shell.onExit().join();
  }
}
