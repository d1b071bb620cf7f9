package io.pekkoraft.bench;

import com.sun.management.OperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import org.jspecify.annotations.Nullable;

/**
 * The resource usage of one or more processes since their start.
 *
 * @param cpuNanos processor time
 * @param flushes how often the members' logs were flushed
 * @param heapBytes the peak heap use after a collection, in any one process
 * @param applied the lowest number of commands that a member has applied
 * @param term the highest term of any member, which reveals elections
 */
record Usage(long cpuNanos, long flushes, long heapBytes, long applied, long term) {

  static Usage ofThisProcess(long flushes, long applied, long term) {
    OperatingSystemMXBean system =
        (OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
    return new Usage(
        system.getProcessCpuTime(), flushes, HeapWatch.mostAfterCollection(), applied, term);
  }

  Usage plus(@Nullable Usage other) {
    return other == null
        ? this
        : new Usage(
            cpuNanos + other.cpuNanos,
            flushes + other.flushes,
            Math.max(heapBytes, other.heapBytes),
            Math.min(applied, other.applied),
            Math.max(term, other.term));
  }

  /** Returns a line that {@link #parse} reads. */
  String toLine() {
    return cpuNanos + " " + flushes + " " + heapBytes + " " + applied + " " + term;
  }

  static Usage parse(String line) {
    String[] words = line.split(" ", -1);
    return new Usage(
        Long.parseLong(words[0]),
        Long.parseLong(words[1]),
        Long.parseLong(words[2]),
        Long.parseLong(words[3]),
        Long.parseLong(words[4]));
  }
}
