package io.pekkoraft.failover.torture;

import io.pekkoraft.failover.Board;
import io.pekkoraft.failover.Report;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongSupplier;

/**
 * Collects the reports from the singleton's instances and from the fenced resource, and keeps them
 * until they are checked.
 */
final class Reports {

  /** The reports of one round. */
  record Collected(List<Started> started, List<Handled> handled, List<Access> accesses) {}

  private final Board board;
  private List<Started> started = new ArrayList<>();
  private List<Handled> handled = new ArrayList<>();
  private List<Access> accesses = new ArrayList<>();
  private final Map<String, Integer> unknown = new TreeMap<>();
  private long handledCount;
  private long insideCount;
  private int resourcePort;
  private String flushed = "";

  Reports(Board board) {
    this.board = board;
  }

  /** Records a report. The caller must hold the {@link Board}'s lock. */
  void hear(Report report) {
    switch (report.kind()) {
      case "started" -> started.add(Started.of(report));
      case "handled" -> {
        handled.add(Handled.of(report));
        handledCount++;
      }
      case "inside" -> insideCount++;
      case "access" -> accesses.add(Access.of(report));
      case "port" -> resourcePort = (int) report.number(0);
      case "flushed" -> flushed = report.text(0);
      default -> unknown.merge(report.kind(), 1, Integer::sum);
    }
  }

  long handledCount() {
    return read(() -> handledCount);
  }

  long insideCount() {
    return read(() -> insideCount);
  }

  private long read(LongSupplier value) {
    long[] result = new long[1];
    board.change(() -> result[0] = value.getAsLong());
    return result[0];
  }

  void awaitHandled(long count, Duration timeout) throws InterruptedException {
    await("handled questions", board.await(() -> handledCount >= count, timeout));
  }

  void awaitInside(long count, Duration timeout) throws InterruptedException {
    await("a report from a blocked handler", board.await(() -> insideCount >= count, timeout));
  }

  /** Waits until the resource listens, and returns its port. */
  int awaitPort(Duration timeout) throws InterruptedException {
    await("the resource's port", board.await(() -> resourcePort > 0, timeout));
    return resourcePort;
  }

  void awaitFlushed(String id, Duration timeout) throws InterruptedException {
    await("the resource's reports", board.await(() -> flushed.equals(id), timeout));
  }

  private static void await(String what, boolean came) {
    if (!came) {
      throw new IllegalStateException("did not get " + what + " in time");
    }
  }

  /** Removes and returns the reports collected since the last call. */
  Collected take() {
    List<Collected> result = new ArrayList<>();
    board.change(() -> {
      result.add(new Collected(started, handled, accesses));
      started = new ArrayList<>();
      handled = new ArrayList<>();
      accesses = new ArrayList<>();
    });
    return result.get(0);
  }
}
