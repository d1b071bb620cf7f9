package io.pekkoraft.server.demo;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/** A server that runs as a child process, and exits when this process does. */
public final class ChildNode {
  private static final String MAIN = "io.pekkoraft.bootstrap.Main";

  /** The prefix of the line that the server prints on a fatal error. */
  private static final String ERROR_PREFIX = "pekko-raft: ";

  private final String id;
  private final Process process;
  private final Thread reader;
  private final AtomicReference<String> lastError;

  private ChildNode(String id, Process process, Thread reader, AtomicReference<String> lastError) {
    this.id = id;
    this.process = process;
    this.reader = reader;
    this.lastError = lastError;
  }

  /**
   * Starts a node on this program's own class path.
   *
   * @param configuration the file that all nodes share
   * @param data the node's own directory
   * @param maxHeap the maximum heap size, in the syntax of {@code -Xmx}
   * @param output called on a separate thread with each line that the node prints
   */
  public static ChildNode start(
      String id, Path configuration, Path data, String maxHeap, Consumer<String> output)
      throws IOException {
    ProcessBuilder builder =
        new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-Xmx" + maxHeap,
            "-XX:+ExitOnOutOfMemoryError",
            // Turn off the optimizing JIT compiler. Several short-lived JVMs share one machine, and
            // compiling would take CPU time from the nodes.
            "-XX:TieredStopAtLevel=1",
            collector(),
            // The JDK would warn that Pekko uses Unsafe.
            "-Dsun.misc.unsafe.memory.access=allow",
            "-cp",
            System.getProperty("java.class.path"),
            MAIN,
            "--config",
            configuration.toString());
    builder
        .environment()
        .putAll(
            Map.of(
                "PEKKO_RAFT_NODE_ID",
                id,
                "PEKKO_RAFT_DATA_DIR",
                data.toString(),
                // The child's input is a pipe from this process. The pipe closes even if this
                // process is killed, so the child always stops with it.
                "PEKKO_RAFT_STOP_WHEN_STDIN_ENDS",
                "true"));
    Process process = builder.redirectErrorStream(true).start();
    AtomicReference<String> lastError = new AtomicReference<>();
    Consumer<String> listener =
        line -> {
          if (line.startsWith(ERROR_PREFIX)) {
            lastError.set(line.substring(ERROR_PREFIX.length()));
          }
          output.accept(line);
        };
    Thread reader = new Thread(() -> read(process, listener), "output of " + id);
    reader.setDaemon(true);
    reader.start();
    return new ChildNode(id, process, reader, lastError);
  }

  /**
   * Returns the JVM option that selects this process's garbage collector. The child may inherit
   * that option through the environment. It must not be given a different one as well, because a
   * JVM refuses to start if two collectors are selected.
   */
  private static String collector() {
    return ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
        .filter(option -> option.matches("-XX:[+-]Use(Serial|Parallel|G1|Z|Shenandoah|Epsilon)GC"))
        .reduce((earlier, later) -> later)
        .orElse("-XX:+UseG1GC");
  }

  private static void read(Process process, Consumer<String> output) {
    try (BufferedReader lines = process.inputReader()) {
      lines.lines().forEach(output);
    } catch (IOException | UncheckedIOException ended) {
      // The process has exited, so there is no more output.
    }
  }

  public String id() {
    return id;
  }

  public long pid() {
    return process.pid();
  }

  public boolean isAlive() {
    return process.isAlive();
  }

  /** Describes the exit code or the fatal signal. Call this only after the process has exited. */
  public String describeExit() {
    int code = process.exitValue();
    return code > 128 ? "was killed by signal " + (code - 128) : "ended with exit code " + code;
  }

  /**
   * Returns the node's error message, as a suffix for {@link #describeExit}. Call this only after
   * the process has exited.
   */
  String why() {
    joinReader(Duration.ofSeconds(1));
    String said = lastError.get();
    return said == null ? "; its last lines above say why" : ": " + said;
  }

  private void joinReader(Duration timeout) {
    try {
      reader.join(timeout.toMillis());
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  /** Kills the process like {@code kill -9}, and waits until it has exited. */
  public void kill() {
    process.destroyForcibly();
    process.onExit().join();
  }

  /** Asks the process to shut down gracefully. */
  public void stop() {
    process.destroy();
  }

  /**
   * Waits until the process has exited and its output has been read, and returns the exit code.
   * Kills the process after the timeout.
   */
  public int awaitEnd(Duration timeout) throws InterruptedException {
    if (!process.waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
      process.destroyForcibly();
    }
    int code = process.waitFor();
    reader.join(timeout.toMillis());
    return code;
  }

  /** Stops the nodes in parallel, and waits until they have exited. */
  static void stopAll(List<ChildNode> children, Duration timeout) throws InterruptedException {
    children.forEach(ChildNode::stop);
    for (ChildNode child : children) {
      child.awaitEnd(timeout);
    }
  }
}
