package io.pekkoraft.bench;

import java.util.Arrays;
import java.util.Locale;
import org.HdrHistogram.Histogram;

/**
 * The measurements of one load.
 *
 * @param writes commands that were committed and applied
 * @param failures commands that ended otherwise
 */
record LoadResult(
    long writes,
    long failures,
    double seconds,
    double p50Millis,
    double p99Millis,
    double p999Millis,
    double maxMillis) {

  static LoadResult of(long writes, long failures, double seconds, Histogram latency) {
    return new LoadResult(
        writes,
        failures,
        seconds,
        latency.getValueAtPercentile(50) / 1e6,
        latency.getValueAtPercentile(99) / 1e6,
        latency.getValueAtPercentile(99.9) / 1e6,
        latency.getMaxValue() / 1e6);
  }

  /**
   * Combines this result with that of a load that ran at the same time. Each latency is the worse
   * of the two.
   */
  LoadResult beside(LoadResult other) {
    return new LoadResult(
        writes + other.writes,
        failures + other.failures,
        Math.max(seconds, other.seconds),
        Math.max(p50Millis, other.p50Millis),
        Math.max(p99Millis, other.p99Millis),
        Math.max(p999Millis, other.p999Millis),
        Math.max(maxMillis, other.maxMillis));
  }

  double writesPerSecond() {
    return writes / seconds;
  }

  /** Returns a line that {@link #parse} reads. */
  String toLine() {
    return String.format(
        Locale.ROOT,
        "%d %d %f %f %f %f %f",
        writes,
        failures,
        seconds,
        p50Millis,
        p99Millis,
        p999Millis,
        maxMillis);
  }

  static LoadResult parse(String line) {
    String[] words = line.split(" ", -1);
    double[] times =
        Arrays.stream(words, 2, words.length).mapToDouble(Double::parseDouble).toArray();
    return new LoadResult(
        Long.parseLong(words[0]),
        Long.parseLong(words[1]),
        times[0],
        times[1],
        times[2],
        times[3],
        times[4]);
  }
}
