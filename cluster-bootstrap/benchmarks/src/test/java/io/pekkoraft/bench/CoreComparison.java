package io.pekkoraft.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Compares the byte API or {@code ask} with jgroups-raft. Each runs alone, and their runs
 * alternate, because the speed of a machine changes from minute to minute.
 */
final class CoreComparison {
  /** The heap size of each measured JVM, which runs all three members of a group. */
  private static final String HEAP = "2g";

  private final Options options;

  CoreComparison(Options options) {
    this.options = options;
  }

  void run(LoadProcess.Kind ourKind, LoadProcess.Kind theirKind) throws IOException {
    Turns ours = new Turns(options.turnSeconds(), options.delays());
    Turns theirs = new Turns(options.turnSeconds(), options.delays());
    for (int run = 0; run < options.size(); run++) {
      measure(ourKind, ours);
      measure(theirKind, theirs);
    }
    System.out.printf(
        "%nThree members in one JVM, after %d s of load, %s",
        options.warmUpSeconds(), ours.beside("jgroups-raft", theirs));
  }

  private void measure(LoadProcess.Kind kind, Turns turns) throws IOException {
    Path directory =
        Files.createDirectory(options.directory().toAbsolutePath().resolve(kind.name()));
    List<String> wrapper = options.delays().install(directory);
    try (LoadProcesses group =
        new LoadProcesses(kind, HEAP, directory, wrapper, List.of(options.settings()), List.of())) {
      turns.takeAfter(options.warmUpSeconds(), group, options.rows());
    }
    ClusterBenchmark.delete(directory);
  }
}
