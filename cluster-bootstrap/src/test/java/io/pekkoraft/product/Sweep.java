package io.pekkoraft.product;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.LongStream;

/** Runs a range of seeds, on several threads if asked to, and sums up what they found. */
final class Sweep {
  private final Map<String, List<Long>> failedSeeds = new TreeMap<>();
  private final Map<String, Integer> counts = new TreeMap<>();
  private final List<String> reports = new ArrayList<>();
  private long steps;

  private Sweep() {}

  /**
   * @param keepsGoing whether later seeds run after one has failed; reports are printed as they
   *     come
   */
  static Sweep of(long first, int seeds, int threads, boolean keepsGoing)
      throws InterruptedException, ExecutionException {
    Sweep sweep = new Sweep();
    ExecutorService pool = Executors.newFixedThreadPool(threads);
    try {
      List<Future<Run.Result>> runs =
          LongStream.range(first, first + seeds)
              .mapToObj(seed -> pool.submit(() -> Run.of(seed)))
              .toList();
      for (Future<Run.Result> run : runs) {
        Run.Result result = run.get();
        sweep.add(result);
        if (result.violated() != null && !keepsGoing) {
          runs.forEach(later -> later.cancel(false));
          break;
        } else if (result.violated() != null) {
          System.out.println(result.report());
        }
      }
    } finally {
      pool.shutdown();
    }
    return sweep;
  }

  private void add(Run.Result result) {
    steps += result.steps();
    result.counts().forEach((name, count) -> counts.merge(name, count, Integer::sum));
    if (result.violated() != null) {
      failedSeeds.computeIfAbsent(result.violated(), any -> new ArrayList<>()).add(result.seed());
      reports.add(result.report());
    }
  }

  /**
   * @throws AssertionError with the failed seeds by invariant, and the report of the first
   */
  void requirePassed() {
    if (!reports.isEmpty()) {
      throw new AssertionError("failed seeds: " + failedSeeds + "\n" + reports.get(0));
    }
  }

  List<String> neverReached() {
    return Catalog.names().stream().filter(name -> !counts.containsKey(name)).toList();
  }

  Map<String, Integer> counts() {
    return counts;
  }

  long steps() {
    return steps;
  }
}
