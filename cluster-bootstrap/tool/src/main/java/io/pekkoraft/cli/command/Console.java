package io.pekkoraft.cli.command;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pekkoraft.admin.json.Json;
import io.pekkoraft.cli.admin.RequestFailedException;
import io.pekkoraft.log.Printable;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.PrintStream;
import java.util.List;
import java.util.Map;
import java.util.Timer;
import java.util.TimerTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/**
 * The standard streams and environment variables of a command. Output may quote stored data that
 * contains control characters, so every line is passed through {@link Printable}. Thread-safe.
 */
public final class Console {
  /**
   * Whether standard output is a terminal. The launch scripts set this property, because {@code
   * System.console()} detects a terminal only on some Java versions.
   */
  private final boolean terminal = Boolean.getBoolean("terminal");

  private final Map<String, String> variables;
  private final InputStream in;
  private final PrintStream out;
  private final PrintStream err;
  private boolean json;
  private boolean printsData;
  private String progress = "";

  public Console(
      Map<String, String> variables, InputStream in, OutputStream out, OutputStream err) {
    this.variables = variables;
    this.in = in;
    this.out = new PrintStream(out, true, UTF_8);
    this.err = new PrintStream(err, true, UTF_8);
  }

  synchronized Console forCommand(Subcommand command) {
    json = command.json;
    printsData = command.printsData();
    return this;
  }

  public Map<String, String> variables() {
    return variables;
  }

  public InputStream in() {
    return in;
  }

  public PrintStream out() {
    return out;
  }

  public PrintStream err() {
    return err;
  }

  public synchronized boolean isJson() {
    return json;
  }

  /** Returns whether standard output is a terminal. */
  public boolean isTerminal() {
    return terminal;
  }

  /**
   * Prints the value as JSON if {@code --json} is given, and prints the lines otherwise. The value
   * may consist of records, maps and lists.
   */
  public synchronized void result(Object value, List<String> lines) {
    clearProgress();
    (json ? List.of(Json.render(value)) : lines).forEach(line -> out.println(Printable.of(line)));
  }

  public void result(Object value, String line) {
    result(value, List.of(line));
  }

  /**
   * Prints a message for the user. It goes to standard error if standard output carries JSON or
   * data.
   */
  public synchronized void say(String line) {
    clearProgress();
    (json || printsData ? err : out).println(Printable.of(line));
  }

  /** Prints a message for the user on standard error, where it does not disturb scripts. */
  public synchronized void note(String line) {
    clearProgress();
    err.println(Printable.of(line));
  }

  /** Asks whether to go on, and returns whether the answer is yes. */
  public boolean isConfirmed() throws IOException {
    say("Type yes to continue (or pass --yes):");
    return "yes".equals(new BufferedReader(new InputStreamReader(in, UTF_8)).readLine());
  }

  /**
   * Reports a failure, and returns {@link Subcommand#NOT_DONE}. The message starts with {@code
   * verdict}, which is a phrase such as "not done".
   */
  public synchronized int fail(String verdict, RequestFailedException failure) {
    return fail(failure, List.of(verdict + ": " + failure.detail()));
  }

  /** Prints the failure as JSON if {@code --json} is given, and prints the lines otherwise. */
  public synchronized int fail(RequestFailedException failure, List<String> lines) {
    if (json) {
      result(failure.fields(), List.of());
    } else {
      lines.forEach(this::say);
    }
    return Subcommand.NOT_DONE;
  }

  /**
   * Prints a progress line on standard error. On a terminal, it replaces the previous progress
   * line.
   */
  public synchronized void progress(String text) {
    String line = Printable.of(text);
    if (line.equals(progress)) {
      return;
    }
    clearProgress();
    err.print(terminal ? line : line + System.lineSeparator());
    err.flush();
    progress = line;
  }

  /** A long-running task. */
  public interface Work<T, E extends Exception> {
    T run() throws E;
  }

  /** Runs a task and prints its progress periodically. Nothing is printed for a short task. */
  public <T, E extends Exception> T during(Supplier<String> line, Work<T, E> work) throws E {
    AtomicBoolean working = new AtomicBoolean(true);
    Timer timer = new Timer("progress", true);
    long interval = terminal ? 250 : 2000;
    TimerTask report =
        new TimerTask() {
          @Override
          public void run() {
            synchronized (Console.this) {
              if (working.get()) {
                progress(line.get());
              }
            }
          }
        };
    timer.schedule(report, interval, interval);
    try {
      return work.run();
    } finally {
      working.set(false);
      timer.cancel();
      clearProgress();
    }
  }

  /** Erases the progress line on a terminal. */
  public synchronized void clearProgress() {
    if (terminal && !progress.isEmpty()) {
      err.print("\r" + " ".repeat(progress.length()) + "\r");
      err.flush();
    }
    progress = "";
  }
}
