package io.pekkoraft.testing;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A process started by a {@link Program}. The process and its descendants are killed on {@link
 * #close}, or at the latest when this JVM exits.
 */
public final class RunningProgram implements AutoCloseable {

  private final String command;
  private final Process process;
  private final @Nullable Path log;
  private final PrintWriter input;
  private final CompletableFuture<Void> endOfOutput = new CompletableFuture<>();

  /** The output so far. Its monitor guards the list and {@link #taken}. */
  private final List<String> lines = new ArrayList<>();

  private int taken;

  private RunningProgram(String command, Process process, @Nullable Path log) {
    this.command = command;
    this.process = process;
    this.log = log;
    this.input = new PrintWriter(process.outputWriter(UTF_8), true);
  }

  static RunningProgram watch(
      String command, Process process, @Nullable Path log, @Nullable Consumer<String> listener) {
    killAtExit(process);
    RunningProgram running = new RunningProgram(command, process, log);
    Consumer<String> reader = listener == null ? running::keep : listener;
    Thread thread = new Thread(() -> running.read(reader), "output of " + process.pid());
    thread.setDaemon(true);
    thread.start();
    return running;
  }

  private static void killAtExit(Process process) {
    Thread hook = new Thread(() -> killTree(process), "kill " + process.pid());
    try {
      Runtime.getRuntime().addShutdownHook(hook);
      var unused = process.onExit().thenRun(() -> Runtime.getRuntime().removeShutdownHook(hook));
    } catch (IllegalStateException exiting) {
      // The JVM is exiting. A shutdown hook started this process to clean up, and waits for it.
    }
  }

  private void read(Consumer<String> reader) {
    try (BufferedReader output = process.inputReader(UTF_8)) {
      for (String line = output.readLine(); line != null; line = output.readLine()) {
        reader.accept(line);
      }
    } catch (IOException ended) {
      // The process is gone, and with it its output.
    } finally {
      endOfOutput.complete(null);
      synchronized (lines) {
        lines.notifyAll();
      }
    }
  }

  private void keep(String line) {
    synchronized (lines) {
      lines.add(line);
      lines.notifyAll();
    }
  }

  public long pid() {
    return process.pid();
  }

  public boolean isAlive() {
    return process.isAlive();
  }

  /** Writes a line to standard input. Does nothing if the process has exited. */
  public void tell(String line) {
    input.println(line);
  }

  public void closeInput() {
    input.close();
  }

  /** Returns the output so far, without a trailing line break. */
  public String output() {
    if (log != null) {
      try {
        return String.join("\n", new String(Files.readAllBytes(log), UTF_8).lines().toList());
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
    synchronized (lines) {
      return String.join("\n", lines);
    }
  }

  /** Waits until the output contains the text. Fails if the process exits first. */
  public void awaitOutput(String text) {
    Waiting.until(
        command + " writes '" + text + "'",
        () -> {
          boolean ended = !isAlive() && endOfOutput.isDone();
          boolean written = output().contains(text);
          if (ended && !written) {
            throw failure("ended without writing '" + text + "'");
          }
          return written;
        },
        this::output);
  }

  /**
   * Waits for the next line of the output, and returns it. The result is empty at the end of the
   * output. This method sees only output that is kept in memory.
   */
  public Optional<String> nextLine() {
    long end = System.nanoTime() + Waiting.PATIENCE.toNanos();
    synchronized (lines) {
      while (taken == lines.size() && !endOfOutput.isDone()) {
        long left = end - System.nanoTime();
        if (left <= 0) {
          throw failure("wrote no further line");
        }
        try {
          TimeUnit.NANOSECONDS.timedWait(lines, left);
        } catch (InterruptedException e) {
          throw interrupted();
        }
      }
      return taken == lines.size() ? Optional.empty() : Optional.of(lines.get(taken++));
    }
  }

  /** Completes when the last line has been kept or handed to the listener. */
  public CompletionStage<Void> endOfOutput() {
    return endOfOutput;
  }

  /** Completes when the process has ended. */
  public CompletableFuture<?> onExit() {
    return process.onExit();
  }

  /** Waits until the process has exited and its output is read, and returns the exit code. */
  public int awaitEnd() {
    return awaitEnd(Waiting.PATIENCE);
  }

  public int awaitEnd(Duration patience) {
    if (!endsWithin(patience)) {
      throw failure("still runs after " + patience.toMillis() + " ms");
    }
    return process.exitValue();
  }

  /** Waits until the process has exited and its output is read. Returns false on timeout. */
  public boolean endsWithin(Duration patience) {
    try {
      if (!process.waitFor(patience.toNanos(), TimeUnit.NANOSECONDS)) {
        return false;
      }
      endOfOutput.get(20, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      throw interrupted();
    } catch (TimeoutException | ExecutionException stillOpen) {
      // A surviving child process holds the output open.
    }
    return true;
  }

  /** Sends SIGTERM and returns at once. The input and output of the process stay open. */
  public void terminate() {
    process.toHandle().destroy();
  }

  /** Sends SIGKILL to this process alone and returns at once. Its last output is still read. */
  public void kill() {
    process.toHandle().destroyForcibly();
  }

  /** Suspends the process with SIGSTOP until the returned object is closed. */
  public Frozen freeze() {
    return Frozen.of(pid());
  }

  /** Kills the process and its descendants, and waits for the process to exit. */
  @Override
  public void close() {
    killTree(process);
    process.onExit().join();
    closeInput();
  }

  private static void killTree(Process process) {
    if (process.isAlive()) {
      List<ProcessHandle> descendants = process.descendants().toList();
      process.toHandle().destroyForcibly();
      descendants.forEach(ProcessHandle::destroyForcibly);
    }
  }

  private AssertionError interrupted() {
    Thread.currentThread().interrupt();
    return failure("was still awaited when the test was interrupted");
  }

  private AssertionError failure(String what) {
    return new AssertionError(command + " " + what + ". Its output:\n" + output());
  }
}
