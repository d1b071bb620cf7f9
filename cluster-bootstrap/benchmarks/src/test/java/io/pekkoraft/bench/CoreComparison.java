package io.pekkoraft.bench;

import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Locale;

/**
 * Compares the byte API with jgroups-raft. Both stay running and take short turns, because the
 * speed of a machine changes from minute to minute.
 */
final class CoreComparison {
  /** Each of the two JVMs holds three members. */
  private static final String HEAP = "2g";

  private final Options options;

  CoreComparison(Options options) {
    this.options = options;
  }

  void run() {
    Turns ourTurns = new Turns(options.turnSeconds());
    Turns theirTurns = new Turns(options.turnSeconds());
    DoubleSummaryStatistics ourRest = new DoubleSummaryStatistics();
    DoubleSummaryStatistics theirRest = new DoubleSummaryStatistics();
    try (LoadProcesses ours = group(LoadProcess.Kind.RAFT_GROUP);
        LoadProcesses theirs = group(LoadProcess.Kind.JGROUPS_GROUP)) {
      theirs.warmUp(options.rows(), options.warmUpSeconds());
      ours.warmUp(options.rows(), options.warmUpSeconds());
      for (int turn = 0; turn < options.size(); turn++) {
        for (Load row : options.rows()) {
          theirRest.accept(coresOf(theirs, () -> ourTurns.take(ours, row)));
          ourRest.accept(coresOf(ours, () -> theirTurns.take(theirs, row)));
        }
      }
    }
    System.out.printf(
        Locale.ROOT,
        "%nThree members in one JVM, after %d s of load, %s"
            + "%nDuring the other's turns, pekko-raft took %.2f cores and jgroups-raft %.2f.%n",
        options.warmUpSeconds(),
        ourTurns.beside("jgroups-raft", theirTurns),
        ourRest.getAverage(),
        theirRest.getAverage());
  }

  private static double coresOf(Contender resting, Runnable meanwhile) {
    long cpuBefore = resting.cpuNanos();
    long before = System.nanoTime();
    meanwhile.run();
    return (double) (resting.cpuNanos() - cpuBefore) / (System.nanoTime() - before);
  }

  private LoadProcesses group(LoadProcess.Kind kind) {
    return new LoadProcesses(
        kind,
        HEAP,
        options.directory().toAbsolutePath().resolve(kind.name()),
        List.of(options.settings()),
        List.of());
  }
}
