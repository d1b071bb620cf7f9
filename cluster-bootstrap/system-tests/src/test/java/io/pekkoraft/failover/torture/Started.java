package io.pekkoraft.failover.torture;

import io.pekkoraft.failover.Report;

/**
 * The start of a singleton instance. {@code nanos} is the {@link System#nanoTime} at that moment.
 */
record Started(String instance, long token, long nanos) {

  static Started of(Report report) {
    return new Started(report.text(0), report.number(1), report.number(2));
  }
}
