package io.pekkoraft.failover.compare;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** A list of measured durations. */
public final class Samples {
  private final List<Long> nanos = new ArrayList<>();

  public void add(long duration) {
    nanos.add(duration);
  }

  int count() {
    return nanos.size();
  }

  /**
   * Returns a quantile of the durations, by the nearest-rank method.
   *
   * @param part above 0, at most 1
   */
  public long quantileNanos(double part) {
    List<Long> sorted = nanos.stream().sorted().toList();
    return sorted.get((int) Math.ceil(part * sorted.size()) - 1);
  }

  /** Returns count, median, p99, minimum and maximum, in columns of fixed width. */
  public String columns() {
    if (nanos.isEmpty()) {
      return String.format(Locale.ROOT, "%6d%10s%10s%10s%10s", 0, "-", "-", "-", "-");
    }
    return String.format(
        Locale.ROOT,
        "%6d%10s%10s%10s%10s",
        count(),
        millis(quantileNanos(0.5)),
        millis(quantileNanos(0.99)),
        millis(quantileNanos(Double.MIN_VALUE)),
        millis(quantileNanos(1)));
  }

  public static String header() {
    return String.format(Locale.ROOT, "%6s%10s%10s%10s%10s", "n", "median", "p99", "min", "max");
  }

  public static String millis(long nanos) {
    return String.format(Locale.ROOT, "%,d", Math.round(nanos / 1e6));
  }
}
