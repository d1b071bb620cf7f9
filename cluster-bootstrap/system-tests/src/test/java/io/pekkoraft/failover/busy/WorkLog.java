package io.pekkoraft.failover.busy;

import io.pekkoraft.failover.Report;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;

/** The reports of all instances of one {@link Worker}. The class is thread-safe. */
public final class WorkLog {
  /** Counts what went wrong with one singleton in one scenario, and how many instances it had. */
  public record Counts(
      long lost, int repeated, int wrongTimers, long stepsBesideSuccessor, int instances) {}

  private record Step(long instanceStartedNanos, long nanos) {}

  private final NavigableSet<Long> starts = new TreeSet<>();
  private final Set<Long> handled = new HashSet<>();
  private final List<Step> steps = new ArrayList<>();
  private int repeated;
  private int wrongTimers;
  private int ticks;

  synchronized void add(Report report) {
    switch (report.kind()) {
      case "started" -> starts.add(report.number(1));
      case "handled" -> repeated += handled.add(report.number(1)) ? 0 : 1;
      case "step" -> steps.add(new Step(report.number(1), report.number(2)));
      case "expired" -> wrongTimers++;
      case "tick" -> ticks++;
      default -> throw new IllegalArgumentException(report.toString());
    }
  }

  synchronized boolean hasHandled(long job) {
    return handled.contains(job);
  }

  synchronized int ticks() {
    return ticks;
  }

  synchronized Counts counts(long sent) {
    long overlaps = steps.stream().filter(this::hasSuccessor).count();
    return new Counts(sent - handled.size(), repeated, wrongTimers, overlaps, starts.size());
  }

  private boolean hasSuccessor(Step step) {
    Long next = starts.higher(step.instanceStartedNanos());
    return next != null && next < step.nanos();
  }
}
