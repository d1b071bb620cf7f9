package io.pekkoraft.testing;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Describes a process and starts it. Every process of a test is started here, so that none outlives
 * the test's JVM. Standard output and standard error are merged and kept in memory, unless a method
 * below sends them elsewhere.
 *
 * <pre>{@code
 * String version = Program.of("git", "--version").output();
 * try (RunningProgram node = Program.java(Main.class, "-Xmx160m").with("--port", 80).start()) {
 *   node.awaitOutput("ready");
 * }
 * }</pre>
 */
public final class Program {
  /** The class path of this JVM. */
  public static final String CLASS_PATH = System.getProperty("java.class.path");

  private final ProcessBuilder builder = new ProcessBuilder().redirectErrorStream(true);
  private @Nullable Consumer<String> listener;

  /** The exit code and the output of a process that has ended. */
  public record Ended(int exitCode, String output) {}

  private Program() {}

  /**
   * Describes any program. The words of the command are converted with {@code toString}, as in
   * {@link #with}.
   */
  public static Program of(Object... command) {
    return new Program().with(command);
  }

  public static Program of(List<?> command) {
    return new Program().with(command);
  }

  /** A program of this JVM's JDK, such as {@code java} or {@code keytool}. */
  public static Program ofJdk(String name) {
    return of(Path.of(System.getProperty("java.home"), "bin", name));
  }

  /** A JVM with this JVM's class path. Use {@link #with} to add the arguments of {@code main}. */
  public static Program java(Class<?> main, String... options) {
    return java(CLASS_PATH, main.getName(), List.of(options));
  }

  /** A JVM with the given class path. A {@code -cp} among the options replaces it. */
  public static Program java(String classPath, String main, List<String> options) {
    // The JDK writes its warning about native code in pieces, which split other threads' lines.
    return ofJdk("java")
        .with("--enable-native-access=ALL-UNNAMED", "-cp", classPath)
        .with(options)
        .with(main);
  }

  /** Appends arguments. */
  public Program with(Object... arguments) {
    return with(List.of(arguments));
  }

  public Program with(List<?> arguments) {
    arguments.forEach(argument -> builder.command().add(argument.toString()));
    return this;
  }

  /** Prefixes the command with a wrapper, such as {@code ip netns exec NAME}. */
  public Program under(List<String> wrapper) {
    builder.command().addAll(0, wrapper);
    return this;
  }

  /** Sets the working directory. */
  public Program in(Path directory) {
    builder.directory(directory.toFile());
    return this;
  }

  /** Sets an environment variable. The others are inherited from this JVM. */
  public Program variable(String name, Object value) {
    builder.environment().put(name, value.toString());
    return this;
  }

  public Program variables(Map<String, String> variables) {
    builder.environment().putAll(variables);
    return this;
  }

  public Program withoutVariables(Collection<String> names) {
    builder.environment().keySet().removeAll(names);
    return this;
  }

  /** Appends the output to a file, from which {@link RunningProgram#output} then reads it. */
  public Program logTo(Path file) {
    builder.redirectOutput(Redirect.appendTo(file.toFile()));
    return this;
  }

  /** Appends standard error to a file, so that it is not part of the output. */
  public Program errorsTo(Path file) {
    builder.redirectErrorStream(false).redirectError(Redirect.appendTo(file.toFile()));
    return this;
  }

  /**
   * Hands each line of the output to the listener, in order and on one thread. The lines are not
   * kept in memory.
   */
  public Program onLine(Consumer<String> listener) {
    this.listener = listener;
    return this;
  }

  /**
   * Starts the process.
   *
   * @throws UncheckedIOException if the program is missing or may not be run
   */
  public RunningProgram start() {
    Redirect output = builder.redirectOutput();
    Path log = output.file() == null ? null : output.file().toPath();
    try {
      return RunningProgram.watch(toString(), builder.start(), log, listener);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Runs the process to its end with an empty input, for at most {@link Waiting#PATIENCE}. */
  public Ended run() {
    return run(Waiting.PATIENCE);
  }

  /** Runs the process to its end. If that takes too long, kills it and fails with its output. */
  public Ended run(Duration patience) {
    try (RunningProgram running = start()) {
      running.closeInput();
      return new Ended(running.awaitEnd(patience), running.output());
    }
  }

  /** Runs the process to its end and returns its output. Fails unless the exit code is 0. */
  public String output() {
    return output(Waiting.PATIENCE);
  }

  public String output(Duration patience) {
    Ended ended = run(patience);
    if (ended.exitCode() != 0) {
      throw new AssertionError(
          this + " ended with the exit code " + ended.exitCode() + ":\n" + ended.output());
    }
    return ended.output();
  }

  /** The command, without this JVM's long class path. */
  @Override
  public String toString() {
    List<String> words = new ArrayList<>(builder.command());
    words.replaceAll(word -> word.equals(CLASS_PATH) ? "..." : word);
    return String.join(" ", words);
  }
}
