package io.pekkoraft.linearizability;

import io.pekkoraft.failover.Board;
import io.pekkoraft.failover.ChildProcess;
import io.pekkoraft.failover.Report;
import io.pekkoraft.testing.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;

/** Starts and controls a {@link ClientsProcess}. Not thread-safe. */
public final class Clients implements AutoCloseable {
  private static final Duration PATIENCE = Duration.ofMinutes(2);
  private static final Duration LONG_PATIENCE = Duration.ofMinutes(5);
  private static final int LINES_OF_LOG = 60;

  private final Board board = new Board();
  private final Deque<Report> reports = new ArrayDeque<>();
  private final Path directory;
  private final ChildProcess process;

  /**
   * @param directory the directory for the process's output
   */
  Clients(MemberProcesses members, long seed, int count, Path directory) throws IOException {
    this(members, seed, count, 0, directory);
  }

  /**
   * @param countOfSessions the number of additional clients with exactly-once requests
   */
  public Clients(MemberProcesses members, long seed, int count, int countOfSessions, Path directory)
      throws IOException {
    this.directory = directory;
    List<String> arguments = new ArrayList<>();
    arguments.add(Long.toString(seed));
    arguments.add(Integer.toString(count));
    arguments.add(Integer.toString(countOfSessions));
    arguments.add(members.clientsHost());
    arguments.addAll(members.addresses());
    arguments.addAll(members.processes());
    this.process =
        ChildProcess.start(
            members.aroundClients(),
            MemberProcesses.SHORT_LIVED,
            ClientsProcess.class,
            arguments,
            directory.resolve("clients.log"),
            report -> board.change(() -> reports.add(report)));
  }

  /** Sends a command of {@link ClientsProcess}, and returns the reply of the expected kind. */
  public Report ask(String question, String kind) {
    return ask(question, kind, PATIENCE);
  }

  /** Stops the load, and returns the result of checking all histories. */
  public Report verdict() {
    return ask("stop", "verdict", LONG_PATIENCE);
  }

  private Report ask(String question, String kind, Duration patience) {
    process.tell(question);
    try {
      boolean answered = board.await(() -> !reports.isEmpty() || !process.isAlive(), patience);
      Report[] answer = new Report[1];
      board.change(() -> answer[0] = reports.poll());
      if (!answered || answer[0] == null || !answer[0].kind().equals(kind)) {
        throw new AssertionError(question + " was answered " + answer[0] + outputTail());
      }
      return Objects.requireNonNull(answer[0]);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new AssertionError("interrupted", interrupted);
    }
  }

  public String leader() {
    return ask("leader", "leader").text(0);
  }

  void awaitLeader() {
    await("a leader", () -> !leader().equals("-"));
  }

  public long acknowledged() {
    return ask("acknowledged", "acknowledged").number(0);
  }

  /** Waits until the given number of nodes know a leader and have caught up. */
  public void awaitReady(int nodes) {
    await(nodes + " ready nodes", () -> ask("ready", "ready").number(0) >= nodes);
  }

  /** Returns the number of acknowledged increments by the clients with exactly-once requests. */
  long additions() {
    return ask("additions", "additions").number(0);
  }

  /** Waits until the total of acknowledged operations reaches the given number. */
  public void awaitProgress(long operations) {
    await(operations + " operations", () -> acknowledged() >= operations);
  }

  private void await(String what, Callable<Boolean> condition) {
    Waiting.until(
        Waiting.await(what).atMost(LONG_PATIENCE).pollInterval(Duration.ofMillis(50)),
        condition,
        this::outputTail);
  }

  /** Returns the end of the process's output, for failure messages. */
  public String outputTail() {
    return tail(directory.resolve("clients.log"));
  }

  static String tail(Path log) {
    try {
      List<String> lines = Files.readAllLines(log);
      return "\n"
          + String.join(
              "\n", lines.subList(Math.max(0, lines.size() - LINES_OF_LOG), lines.size()));
    } catch (IOException none) {
      return "\nno " + log.getFileName();
    }
  }

  @Override
  public void close() {
    process.end();
  }
}
