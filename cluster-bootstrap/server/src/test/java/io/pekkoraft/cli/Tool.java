package io.pekkoraft.cli;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** What one of the scripts in {@code bin} runs, as a process. */
final class Tool implements AutoCloseable {
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  private final Process process;
  private final Thread reader;
  private final ConcurrentLinkedQueue<String> said = new ConcurrentLinkedQueue<>();

  private Tool(Process process) {
    this.process = process;
    this.reader = new Thread(this::read, "output");
    reader.setDaemon(true);
    reader.start();
  }

  static Tool start(Class<?> main, Object... arguments) throws IOException {
    return start(main, Map.of(), arguments);
  }

  static Tool start(Class<?> main, Map<String, String> environment, Object... arguments)
      throws IOException {
    List<String> command =
        new ArrayList<>(
            List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx160m",
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-cp",
                System.getProperty("java.class.path"),
                main.getName()));
    Stream.of(arguments).map(String::valueOf).forEach(command::add);
    ProcessBuilder builder = new ProcessBuilder(command);
    builder.environment().putAll(environment);
    return start(builder);
  }

  static Tool start(ProcessBuilder builder) throws IOException {
    return new Tool(builder.redirectErrorStream(true).start());
  }

  private void read() {
    try (BufferedReader lines = process.inputReader()) {
      lines.lines().forEach(said::add);
    } catch (IOException | UncheckedIOException ended) {
      // The process is gone, and with it its output.
    }
  }

  long pid() {
    return process.pid();
  }

  /** Types a line into its standard input. */
  void type(String line) throws IOException {
    process.outputWriter().append(line).append('\n').flush();
  }

  /** All that it has written so far. */
  String said() {
    return String.join("\n", said);
  }

  void awaitSaid(String text) {
    Await.until("it says '" + text + "'", () -> said().contains(text), this::said);
  }

  /** As Ctrl-C. What it says then is heard too: {@code Process.destroy} closes the pipe. */
  void stop() {
    process.toHandle().destroy();
  }

  /** Its exit code, when all that it said is there. */
  int awaitEnd() throws InterruptedException {
    if (!process.waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS)) {
      throw new AssertionError("still runs; it said:\n" + said());
    }
    reader.join(PATIENCE.toMillis());
    return process.exitValue();
  }

  /** With what it has started. */
  @Override
  public void close() {
    List<ProcessHandle> started = process.descendants().toList();
    process.destroyForcibly();
    started.forEach(ProcessHandle::destroyForcibly);
    process.onExit().join();
  }
}
