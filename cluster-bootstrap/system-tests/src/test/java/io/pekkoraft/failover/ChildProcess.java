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
 * A Java program on this one's class path, as a process of ours: it tells us {@link Report}s, we
 * tell it lines, and it ends when its input does.
 */
public final class ChildProcess {
  private final RunningProgram process;
  private CompletableFuture<?> lastTask = CompletableFuture.completedFuture(null);

  private ChildProcess(RunningProgram process) {
    this.process = process;
  }

  /**
   * As {@link #start(List, List, Class, List, Path, Consumer)}, with no options of Java's beyond
   * those that all have.
   */
  public static ChildProcess start(
      List<String> around,
      Class<?> main,
      List<String> arguments,
      Path log,
      Consumer<Report> reports)
      throws IOException {
    return start(around, List.of(), main, arguments, log, reports);
  }

  /**
   * @param around what runs the command, such as {@code ip netns exec NAME}; it must become the
   *     command, so that the process keeps its id
   * @param options of Java's, as {@code -X...}; {@code -cp} for another class path
   * @param log gets, at its end, the lines that are no reports
   * @param reports told on a thread of their own, in order
   */
  public static ChildProcess start(
      List<String> around,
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
            .under(around)
            .onLine(
                line ->
                    Report.parse(line)
                        .ifPresentOrElse(reports, () -> rest.println(pid.join() + " " + line)))
            .start();
    pid.complete(process.pid());
    var unused = process.endOfOutput().thenRun(rest::close);
    return new ChildProcess(process);
  }

  /** Says a line to it; nothing happens if it has ended. */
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

  /** Waits for its end, and for the task of {@link #afterLastReport}. */
  public int exitCode() {
    lastTask.join();
    return process.awaitEnd();
  }

  /** As {@code kill -9}; returns at once. */
  public void kill() {
    process.kill();
  }

  /** As {@code kill -9}; returns when it has ended. */
  public void end() {
    process.close();
  }

  /** As {@code kill}: it may end in good order; returns at once. */
  public void terminate() {
    process.terminate();
  }

  /** Waits for its end and the last of its output; kills it if that takes longer. */
  public void awaitEnd(Duration patience) {
    if (!process.endsWithin(patience)) {
      process.close();
      process.awaitEnd();
    }
  }
}
