package io.pekkoraft.largestate;

import io.pekkoraft.failover.Report;
import java.time.Duration;
import java.util.List;

/**
 * The durations of operations, from reports of the form {@code KIND AT NANOS}, where AT is an
 * operation's start time and NANOS is its duration.
 */
record Durations(List<Report> reports) {

  /** Returns the operations that began at or after the given time. */
  Durations since(long nanos) {
    return new Durations(reports.stream().filter(one -> begin(one) - nanos >= 0).toList());
  }

  Durations longerThan(Duration least) {
    return new Durations(reports.stream().filter(one -> nanos(one) > least.toNanos()).toList());
  }

  /** Returns the operations that overlap with no operation in {@code others}. */
  Durations apartFrom(Durations others) {
    return new Durations(
        reports.stream()
            .filter(one -> others.reports.stream().noneMatch(other -> overlap(one, other)))
            .toList());
  }

  int count() {
    return reports.size();
  }

  /** Returns the quantile in milliseconds, or 0 if there are no reports. */
  double quantile(double share) {
    long[] sorted = reports.stream().mapToLong(Durations::nanos).sorted().toArray();
    return sorted.length == 0 ? 0 : sorted[(int) Math.ceil(share * sorted.length) - 1] / 1e6;
  }

  private static boolean overlap(Report one, Report other) {
    long later = begin(other) - begin(one);
    return later < nanos(one) && -later < nanos(other);
  }

  private static long begin(Report report) {
    return report.number(0);
  }

  private static long nanos(Report report) {
    return report.number(1);
  }
}
