package io.pekkoraft.failover;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * The parent process's handle to a {@link SingletonNode}, valid across restarts of the node. Read
 * its state only under the {@link Board}'s lock, or when the node sends no more reports.
 */
public final class NodeProcess {
  private final NodeArguments arguments;
  private final List<String> wrapper;
  private final Path log;
  private final Board board;
  private final BiConsumer<NodeProcess, Report> others;
  private final ChildProcesses processes;

  private boolean ready;
  private String answeredBy = "";
  private long answeredNanos;
  private String standingId = "";
  private boolean complete;
  private boolean leads;
  private long term;
  private String flushed = "";

  /**
   * @param wrapper a command prefix; see {@link ChildProcess#start}
   * @param others receives the reports that this class does not handle, under the board's lock
   */
  public NodeProcess(
      NodeArguments arguments,
      List<String> wrapper,
      Path log,
      Board board,
      BiConsumer<NodeProcess, Report> others,
      ChildProcesses processes) {
    this.arguments = arguments;
    this.wrapper = wrapper;
    this.log = log;
    this.board = board;
    this.others = others;
    this.processes = processes;
  }

  public void start() throws IOException {
    board.change(() -> {
      ready = false;
      forgetAnswer();
      complete = false;
      leads = false;
    });
    processes.put(
        id(),
        ChildProcess.start(
            wrapper,
            SingletonNode.class,
            arguments.words(),
            log,
            report -> board.change(() -> onReport(report))));
  }

  private void onReport(Report report) {
    switch (report.kind()) {
      case "ready" -> ready = true;
      case "answered" -> {
        answeredBy = report.text(0);
        answeredNanos = report.number(1);
      }
      case "standing" -> {
        standingId = report.text(0);
        complete = Boolean.parseBoolean(report.text(1));
        leads = Boolean.parseBoolean(report.text(2));
        term = Math.max(term, report.number(3));
      }
      case "flushed" -> flushed = report.text(0);
      default -> others.accept(this, report);
    }
  }

  /** Returns the node's current process. */
  public ChildProcess child() {
    return processes.get(id());
  }

  public void tell(String line) {
    child().tell(line);
  }

  public String id() {
    return arguments.node();
  }

  public boolean ready() {
    return ready;
  }

  /** True if the singleton instance with this name runs, or ran, on this node. */
  public boolean hosts(String instance) {
    return instance.startsWith(id() + "/");
  }

  /**
   * Returns the name of the singleton instance that last answered this node; empty after {@link
   * #forgetAnswer}.
   */
  public String answeredBy() {
    return answeredBy;
  }

  /** Returns the {@link System#nanoTime} of the first answer from {@link #answeredBy()}. */
  public long answeredNanos() {
    return answeredNanos;
  }

  void forgetAnswer() {
    answeredBy = "";
    answeredNanos = 0;
  }

  String standingId() {
    return standingId;
  }

  boolean complete() {
    return complete;
  }

  public boolean leads() {
    return leads;
  }

  /** Returns the highest term that the node has reported. */
  public long term() {
    return term;
  }

  String flushed() {
    return flushed;
  }
}
