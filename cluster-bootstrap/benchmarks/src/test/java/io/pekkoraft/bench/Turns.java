package io.pekkoraft.bench;

import io.pekkoraft.bench.Contender.Totals;
import io.pekkoraft.failover.compare.Ratio;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;

/**
 * The measurements of one system in a comparison. Each row of the result table is one {@link Load},
 * which is measured once or several times. One such measurement is called a <em>turn</em>.
 */
final class Turns {
  /** More turns in rotation would warm the JVMs up beyond the chosen warm-up time. */
  private static final int TURNS_IN_ROTATION = 3;

  /** A turn is this many times as long as the unmeasured load that leads into it. */
  private static final int TURN_PER_LEAD_IN = 5;

  private record Turn(LoadResult result, Totals before, Totals after) {
    double rate() {
      return result.writesPerSecond();
    }

    double p99Millis() {
      return result.p99Millis();
    }

    double cpuMicros() {
      return perWrite(Totals::cpuNanos) / 1e3;
    }

    double jitPercent() {
      return 100 * perWrite(Totals::jitNanos) / perWrite(Totals::cpuNanos);
    }

    double waits() {
      return perWrite(Totals::waits);
    }

    double heapKilobytes() {
      return perWrite(Totals::allocatedBytes) / 1e3;
    }

    double percentAtLeader() {
      return 100 * perWrite(Totals::writesAtLeader);
    }

    private double perWrite(ToDoubleFunction<Totals> counter) {
      return (counter.applyAsDouble(after) - counter.applyAsDouble(before)) / result.writes();
    }
  }

  private final int seconds;
  private final Delays delays;
  private final Map<Load, List<Turn>> rows = new LinkedHashMap<>();

  /**
   * @param seconds the length of a turn
   */
  Turns(int seconds, Delays delays) {
    this.seconds = seconds;
    this.delays = delays;
  }

  /**
   * Warms up, and then measures the loads in rotation, so that the JVMs are equally warm for all of
   * them.
   */
  void takeAfter(int warmUpSeconds, Contender contender, List<Load> loads) {
    contender.warmUp(loads, warmUpSeconds);
    for (int turn = 0; turn < TURNS_IN_ROTATION; turn++) {
      loads.forEach(row -> take(contender, row));
    }
  }

  /**
   * Warms up, and then measures each load in a single turn. A store keeps compacting for seconds
   * after a heavy load. So each load first runs without being measured, and its turn then pays only
   * for the background work that it causes itself.
   */
  void takeSeparatelyAfter(int warmUpSeconds, Contender contender, List<Load> loads) {
    contender.warmUp(loads, warmUpSeconds);
    for (Load row : loads) {
      contender.warmUp(List.of(row), seconds / TURN_PER_LEAD_IN);
      take(contender, row);
    }
  }

  /** Measures one more turn of a row. */
  void take(Contender contender, Load row) {
    Totals before = contender.totals();
    LoadResult result = contender.run(row.lasting(TimeUnit.SECONDS.toMillis(seconds)));
    if (result.failures() > 0 || result.writes() == 0) {
      throw new IllegalStateException(
          "%d writes failed and %d were confirmed, so the turn cannot be compared. Repeat the run on an idle machine"
              .formatted(result.failures(), result.writes()));
    }
    delays.check(result);
    rows.computeIfAbsent(row, any -> new ArrayList<>())
        .add(new Turn(result, before, contender.totals()));
  }

  /**
   * Returns a caption and two tables of medians. A ratio is the quotient of the two printed rates.
   * With several turns, it is followed by the range of the ratios of corresponding turns.
   */
  String beside(String other, Turns theirs) {
    int turns = rows.values().iterator().next().size();
    StringBuilder table = new StringBuilder();
    table.append(turns == 1 ? "one turn" : "medians of " + turns + " turns");
    table.append(" of %d s:\n\n".formatted(seconds));
    table.append(
        "| bytes | outstanding | writes/s | %1$s | %2$s | p99 ms | %1$s | CPU µs/write | %1$s |\n"
            .formatted(other, turns == 1 ? "ratio" : "ratio (range of turns)"));
    table.append("|---:".repeat(9)).append("|\n");
    rows.forEach(
        (row, our) -> table.append(line(row, our, Objects.requireNonNull(theirs.rows.get(row)))));
    table.append(
        "\n| bytes | outstanding | writes at the leader | JIT's share of CPU | %1$s | waits/write | %1$s | heap KB/write | %1$s |\n"
            .formatted(other));
    table.append("|---:".repeat(9)).append("|\n");
    rows.forEach(
        (row, our) -> table.append(causes(row, our, Objects.requireNonNull(theirs.rows.get(row)))));
    return table.toString();
  }

  private static String causes(Load load, List<Turn> our, List<Turn> their) {
    return String.format(
        Locale.ROOT,
        "| %,d | %,d | %.0f %% | %.0f %% | %.0f %% | %.1f | %.1f | %.1f | %.1f |\n",
        load.payloadBytes(),
        load.outstanding(),
        median(our, Turn::percentAtLeader),
        median(our, Turn::jitPercent),
        median(their, Turn::jitPercent),
        median(our, Turn::waits),
        median(their, Turn::waits),
        median(our, Turn::heapKilobytes),
        median(their, Turn::heapKilobytes));
  }

  private static String line(Load load, List<Turn> our, List<Turn> their) {
    long ourRate = Math.round(median(our, Turn::rate));
    long theirRate = Math.round(median(their, Turn::rate));
    return String.format(
        Locale.ROOT,
        "| %,d | %,d | %,d | %,d | %s | %.1f | %.1f | %,.1f | %,.1f |\n",
        load.payloadBytes(),
        load.outstanding(),
        ourRate,
        theirRate,
        Ratio.of(ourRate, theirRate) + (our.size() == 1 ? "" : range(our, their)),
        median(our, Turn::p99Millis),
        median(their, Turn::p99Millis),
        median(our, Turn::cpuMicros),
        median(their, Turn::cpuMicros));
  }

  private static String range(List<Turn> our, List<Turn> their) {
    List<String> ratios =
        IntStream.range(0, our.size())
            .boxed()
            .sorted(Comparator.comparingDouble(i -> our.get(i).rate() / their.get(i).rate()))
            .map(i -> Ratio.of(Math.round(our.get(i).rate()), Math.round(their.get(i).rate())))
            .toList();
    return " (%s to %s)".formatted(ratios.get(0), ratios.get(ratios.size() - 1));
  }

  private static double median(List<Turn> turns, ToDoubleFunction<Turn> figure) {
    return median(turns.stream().mapToDouble(figure).toArray());
  }

  static double median(double[] values) {
    double[] sorted = Arrays.stream(values).sorted().toArray();
    return (sorted[(sorted.length - 1) / 2] + sorted[sorted.length / 2]) / 2;
  }
}
