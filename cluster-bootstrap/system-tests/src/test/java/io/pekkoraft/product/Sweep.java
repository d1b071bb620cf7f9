package io.pekkoraft.product;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;
import java.util.stream.LongStream;

/** Runs many seeds, continuing after failures, and aggregates the results. */
final class Sweep {
  /** About twice the number of seeds needed to cover all pairs of features from scratch. */
  private static final int MOST_FURTHER_SEEDS = 50;

  private final Map<String, List<Long>> failedSeeds = new TreeMap<>();
  private final Map<String, Integer> counts = new TreeMap<>();
  private final List<String> reports = new ArrayList<>();
  private final Coverage coverage = new Coverage();
  private int seeds;
  private long steps;

  void run(LongStream range, int threads) throws InterruptedException, ExecutionException {
    ExecutorService pool = Executors.newFixedThreadPool(threads);
    try {
      List<Future<Run.Result>> runs =
          range.mapToObj(seed -> pool.submit(() -> Run.of(Draw.of(seed)))).toList();
      for (Future<Run.Result> run : runs) {
        add(run.get());
      }
    } finally {
      pool.shutdownNow();
    }
  }

  /**
   * The seeds so far may have missed a rare pair of features by chance. This method runs further
   * seeds, from {@code first} on, that draw the missing pairs.
   */
  void runMissingPairs(long first) {
    long next = first;
    for (int i = 0; i < MOST_FURTHER_SEEDS && !coverage.missing().isEmpty(); i++) {
      OptionalLong seed = coverage.bestSeedFrom(next);
      if (seed.isEmpty()) {
        return;
      }
      add(Run.of(Draw.of(seed.getAsLong())));
      next = seed.getAsLong() + 1;
    }
  }

  /**
   * Runs the given mixes in turn, each time with a different seed. Stops when the goal is reached,
   * when a run fails, or after {@link #MOST_FURTHER_SEEDS} runs.
   */
  void runUntil(BooleanSupplier goal, List<Mix> mixes) {
    for (int i = 0; i < MOST_FURTHER_SEEDS && reports.isEmpty() && !goal.getAsBoolean(); i++) {
      Mix mix = mixes.get(i % mixes.size());
      add(Run.of(new Mix(mix.seed + 1 + i, mix.names())));
    }
  }

  private void add(Run.Result result) {
    seeds++;
    steps += result.steps();
    result.counts().forEach((name, count) -> counts.merge(name, count, Integer::sum));
    coverage.add(result.exercised());
    if (result.violated() != null) {
      failedSeeds.computeIfAbsent(result.violated(), any -> new ArrayList<>()).add(result.seed());
      reports.add(result.report());
      System.out.println(result.report());
    }
  }

  /**
   * @throws AssertionError if a run has failed. The message lists the failed seeds for each
   *     invariant, and includes the report of the first failure.
   */
  void requirePassed() {
    if (!reports.isEmpty()) {
      throw new AssertionError("failed seeds: " + failedSeeds + "\n" + reports.get(0));
    }
  }

  Coverage coverage() {
    return coverage;
  }

  Map<String, Integer> counts() {
    return counts;
  }

  int seeds() {
    return seeds;
  }

  long steps() {
    return steps;
  }
}
