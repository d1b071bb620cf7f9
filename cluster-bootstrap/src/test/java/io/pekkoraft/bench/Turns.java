package io.pekkoraft.bench;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.ToDoubleFunction;

/** Measures two systems in turns, because the speed of a machine changes from minute to minute. */
final class Turns {
  private static final long WARM_UP_STEP_MILLIS = 1000;

  private record Turn(double rate, double p99Millis, double cpuMicros, double restingCores) {}

  private final Contender ours;
  private final Contender theirs;
  private final List<Load> rows;

  Turns(Contender ours, Contender theirs, List<Load> rows) {
    this.ours = ours;
    this.theirs = theirs;
    this.rows = rows;
  }

  /** Loads each system for so long, with all rows, so that the JIT compiles the code of each. */
  void warmUp(int seconds) {
    for (Contender contender : List.of(theirs, ours)) {
      for (int i = 0; i < seconds; i++) {
        contender.run(rows.get(i % rows.size()).lasting(WARM_UP_STEP_MILLIS));
      }
    }
  }

  /** Returns a table of medians. The ratio is the median of the turns' ratios. */
  String measure(String other, int turns, int seconds) {
    StringBuilder table = new StringBuilder();
    table.append(
        "| bytes | outstanding | writes/s | %1$s | ratio (range) | p99 ms | %1$s | CPU µs/write | %1$s |\n"
            .formatted(other));
    table.append("|---:".repeat(9)).append("|\n");
    List<List<Turn>> our = new ArrayList<>();
    List<List<Turn>> their = new ArrayList<>();
    for (int row = 0; row < rows.size(); row++) {
      our.add(new ArrayList<>());
      their.add(new ArrayList<>());
    }
    // The rows take turns too, so that all are measured at the same stage of the warm-up.
    for (int i = 0; i < turns * rows.size(); i++) {
      int row = i % rows.size();
      Load load = rows.get(row).lasting(TimeUnit.SECONDS.toMillis(seconds));
      our.get(row).add(turn(ours, theirs, load));
      their.get(row).add(turn(theirs, ours, load));
    }
    for (int row = 0; row < rows.size(); row++) {
      table.append(line(rows.get(row), our.get(row), their.get(row)));
    }
    return table
        + String.format(
            Locale.ROOT,
            "\nDuring the other's turns, pekko-raft took %.2f cores and %s %.2f.\n",
            restingCores(their),
            other,
            restingCores(our));
  }

  private static double restingCores(List<List<Turn>> turns) {
    return median(turns.stream().flatMap(List::stream).toList(), Turn::restingCores);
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

  private static Turn turn(Contender contender, Contender resting, Load load) {
    long restingBefore = resting.cpuNanos();
    long before = contender.cpuNanos();
    LoadResult result = contender.run(load);
    if (result.failures() > 0 || result.writes() == 0) {
      throw new IllegalStateException(
          "%d writes failed and %d were confirmed, so the turn cannot be compared. Repeat the run on an idle machine"
              .formatted(result.failures(), result.writes()));
    }
    double cpuMicros = (contender.cpuNanos() - before) / 1e3 / result.writes();
    double restingCores = (resting.cpuNanos() - restingBefore) / 1e9 / result.seconds();
    return new Turn(result.writesPerSecond(), result.p99Millis(), cpuMicros, restingCores);
  }

  private static double median(List<Turn> turns, ToDoubleFunction<Turn> figure) {
    return median(turns.stream().mapToDouble(figure).sorted().toArray());
  }

  static double median(double[] sorted) {
    return (sorted[(sorted.length - 1) / 2] + sorted[sorted.length / 2]) / 2;
  }
}
