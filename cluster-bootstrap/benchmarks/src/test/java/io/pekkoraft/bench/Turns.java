package io.pekkoraft.bench;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.ToDoubleFunction;

/** The measurements of one system in a comparison: some turns for each row of the table. */
final class Turns {
  private record Turn(double rate, double p99Millis, double cpuMicros) {}

  private final int seconds;
  private final Map<Load, List<Turn>> rows = new LinkedHashMap<>();

  /**
   * @param seconds the length of a turn
   */
  Turns(int seconds) {
    this.seconds = seconds;
  }

  /** Measures one more turn of a row. */
  void take(Contender contender, Load row) {
    long before = contender.cpuNanos();
    LoadResult result = contender.run(row.lasting(TimeUnit.SECONDS.toMillis(seconds)));
    if (result.failures() > 0 || result.writes() == 0) {
      throw new IllegalStateException(
          "%d writes failed and %d were confirmed, so the turn cannot be compared. Repeat the run on an idle machine"
              .formatted(result.failures(), result.writes()));
    }
    double cpuMicros = (contender.cpuNanos() - before) / 1e3 / result.writes();
    rows.computeIfAbsent(row, any -> new ArrayList<>())
        .add(new Turn(result.writesPerSecond(), result.p99Millis(), cpuMicros));
  }

  /**
   * Returns a caption and a table of medians. Each turn is compared with the same turn of the other
   * system, and the table has the median of those ratios.
   */
  String beside(String other, Turns theirs) {
    StringBuilder table = new StringBuilder();
    table.append(
        "medians of %d turns of %d s:\n\n"
            .formatted(rows.values().iterator().next().size(), seconds));
    table.append(
        "| bytes | outstanding | writes/s | %1$s | ratio (range) | p99 ms | %1$s | CPU µs/write | %1$s |\n"
            .formatted(other));
    table.append("|---:".repeat(9)).append("|\n");
    rows.forEach(
        (row, our) -> table.append(line(row, our, Objects.requireNonNull(theirs.rows.get(row)))));
    return table.toString();
  }

  private static String line(Load load, List<Turn> our, List<Turn> their) {
    int turns = our.size();
    double[] ratios = new double[turns];
    Arrays.setAll(ratios, i -> our.get(i).rate() / their.get(i).rate());
    Arrays.sort(ratios);
    return String.format(
        Locale.ROOT,
        "| %,d | %,d | %,.0f | %,.0f | %.2f (%.2f to %.2f) | %.1f | %.1f | %,.1f | %,.1f |\n",
        load.payloadBytes(),
        load.outstanding(),
        median(our, Turn::rate),
        median(their, Turn::rate),
        median(ratios),
        ratios[0],
        ratios[turns - 1],
        median(our, Turn::p99Millis),
        median(their, Turn::p99Millis),
        median(our, Turn::cpuMicros),
        median(their, Turn::cpuMicros));
  }

  private static double median(List<Turn> turns, ToDoubleFunction<Turn> figure) {
    return median(turns.stream().mapToDouble(figure).sorted().toArray());
  }

  static double median(double[] sorted) {
    return (sorted[(sorted.length - 1) / 2] + sorted[sorted.length / 2]) / 2;
  }
}
