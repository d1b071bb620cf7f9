package io.pekkoraft.largestate;

import io.pekkoraft.largestate.LargeGroup.Member;
import java.nio.file.Path;

/**
 * Prints how long a snapshot, adding a member and a restart take when the state is a map on the
 * heap: {@code bin/benchmark --keys N}. The times leave out the start of the JVM and of Pekko.
 */
public final class ManyKeysBenchmark {
  private ManyKeysBenchmark() {}

  /** Measures a tenth of the keys, and then all. */
  public static void run(Path directory, int keys) throws Exception {
    measure(directory.resolve("tenth"), keys / 10);
    measure(directory.resolve("all"), keys);
  }

  private static void measure(Path directory, int keys) throws Exception {
    try (LargeGroup group = new LargeGroup(directory, directory, StateKind.KEYS, "1g")) {
      group.found(keys);
      long bytes = group.leader().content().length();
      double snapshot = 0;
      for (Member founder : group.founders) {
        long began = System.nanoTime();
        founder.snapshot();
        snapshot = secondsSince(began); // keep the last time, which no other snapshot disturbs
      }
      double install = start(group, group.newcomer);
      group.newcomer.kill();
      double restart = start(group, group.newcomer);
      System.out.printf(
          "%,d keys, %d MiB: snapshot %.2f s, new member %.1f s, restart %.1f s, heap %d MiB%n",
          keys, bytes >> 20, snapshot, install, restart, group.newcomer.heapBytes() >> 20);
    }
  }

  /** Starts the member, and returns the seconds that it takes to apply all entries. */
  private static double start(LargeGroup group, Member member) throws Exception {
    member.start();
    member.status();
    long began = System.nanoTime();
    group.awaitAllApplied();
    return secondsSince(began);
  }

  private static double secondsSince(long nanos) {
    return (System.nanoTime() - nanos) / 1e9;
  }
}
