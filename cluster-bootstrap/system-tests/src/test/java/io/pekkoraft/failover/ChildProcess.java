package io.pekkoraft.failover;

import io.pekkoraft.testing.Program;
import io.pekkoraft.testing.RunningProgram;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * A child JVM with this JVM's class path. It prints {@link Report}s, reads commands from its
 * standard input, and exits when that input is closed.
 */
public final class ChildProcess {
  private final RunningProgram process;
  private CompletableFuture<?> lastTask = CompletableFuture.completedFuture(null);

  private ChildProcess(RunningProgram process) {
    this.process = process;
  }

  /** Starts a process with the default JVM options. */
  public static ChildProcess start(
      List<String> wrapper,
      Class<?> main,
      List<String> arguments,
      Path log,
      Consumer<Report> reports)
      throws IOException {
    return start(wrapper, List.of(), main, arguments, log, reports);
  }

  /**
   * @param wrapper a command prefix, such as {@code ip netns exec NAME}; it must exec the JVM, so
   *     that the process id stays the same
   * @param options additional JVM options; {@code -cp} replaces the class path
   * @param log the file to which all output other than reports is appended
   * @param reports receives the reports in order, on a separate thread
   */
  public static ChildProcess start(
      List<String> wrapper,
      List<String> options,
      Class<?> main,
      List<String> arguments,
      Path log,
      Consumer<Report> reports)
      throws IOException {
    List<String> all =
        new ArrayList<>(
            List.of(
                "-Xmx256m",
                "-XX:+ExitOnOutOfMemoryError",
                "-Dlogback.configurationFile=failover-logback.xml"));
    all.addAll(options);
    PrintWriter rest =
        new PrintWriter(
            Files.newBufferedWriter(log, StandardOpenOption.CREATE, StandardOpenOption.APPEND),
            true);
    CompletableFuture<Long> pid = new CompletableFuture<>();
    RunningProgram process =
        Program.java(Program.CLASS_PATH, main.getName(), all)
            .with(arguments)
            .under(wrapper)
            .onLine(line ->
                Report.parse(line)
                    .ifPresentOrElse(reports, () -> rest.println(pid.join() + " " + line)))
            .start();
    pid.complete(process.pid());
    var unused = process.endOfOutput().thenRun(rest::close);
    return new ChildProcess(process);
  }

  /** Writes a line to the process's standard input. Does nothing if the process has exited. */
  public void tell(String line) {
    process.tell(line);
  }

  public long pid() {
    return process.pid();
  }

  public boolean isAlive() {
    return process.isAlive();
  }

  /** Runs the task after the last report of the process. */
  public void afterLastReport(Runnable task) {
    lastTask = process.endOfOutput().thenRun(task).toCompletableFuture();
  }

  /** Waits for the process and the task of {@link #afterLastReport}, and returns the exit code. */
  public int exitCode() {
    lastTask.join();
    return process.awaitEnd();
  }

  /** Sends SIGKILL and returns at once. */
  public void kill() {
    process.kill();
  }

  /** Sends SIGKILL and waits for the process to exit. */
  public void end() {
    process.close();
  }

  /** Sends SIGTERM and returns at once. */
  public void terminate() {
    process.terminate();
  }

  /** Waits until the process has exited and its output is read. Kills it after the timeout. */
  public void awaitEnd(Duration timeout) {
    if (!process.endsWithin(timeout)) {
      process.close();
      process.awaitEnd();
    }
  }
}
