package io.pekkoraft.cli.command;

import io.pekkoraft.cli.admin.RequestFailedException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Lets a command remove its unfinished files at SIGTERM or Ctrl-C. The JVM would otherwise exit
 * without running the command's {@code finally} blocks.
 */
public final class SignalGuard {
  /** The limit on the wait, so that a signal still ends a command whose disk hangs. */
  private static final long PATIENCE_SECONDS = 60;

  /** The limit on the further wait for the command's last lines of output. */
  private static final long REPORT_SECONDS = 5;

  private static final CompletableFuture<Boolean> REPORTED = new CompletableFuture<>();

  private SignalGuard() {}

  /** Lets the JVM exit, because the command has printed its outcome. */
  static void reported() {
    REPORTED.complete(true);
  }

  /**
   * Runs work that writes files. A signal interrupts this thread, and the JVM exits only when the
   * work has returned. So the work must either finish, or remove what it has written. The command
   * then gets time to say which of the two has happened.
   */
  public static <T, E extends Exception> T writing(Console.Work<T, E> work) throws E {
    Thread worker = Thread.currentThread();
    CompletableFuture<Boolean> returned = new CompletableFuture<>();
    Thread hook =
        new Thread(
            () -> {
              worker.interrupt();
              returned.completeOnTimeout(false, PATIENCE_SECONDS, TimeUnit.SECONDS).join();
              REPORTED.completeOnTimeout(false, REPORT_SECONDS, TimeUnit.SECONDS).join();
            },
            "remove unfinished files");
    try {
      Runtime.getRuntime().addShutdownHook(hook);
    } catch (IllegalStateException exiting) {
      throw RequestFailedException.interrupted();
    }
    try {
      return work.run();
    } finally {
      returned.complete(true);
      try {
        Runtime.getRuntime().removeShutdownHook(hook);
      } catch (IllegalStateException exiting) {
        // The hook is running.
      }
    }
  }
}
