package io.pekkoraft.largestate;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.failover.Report;
import io.pekkoraft.testing.Waiting;
import java.time.Duration;
import java.util.Arrays;

/**
 * Writes 5 MB/s while this process's member leads, without waiting for replies. Reports each write
 * as {@code written AT NANOS} or {@code failed AT NANOS OUTCOME}, where AT is the time at which the
 * write was due, and NANOS is how much later it ended.
 */
final class SteadyWrites {
  static final int BYTES = 10_000;
  private static final long EVERY_NANOS = 2_000_000;

  private final byte[] command = command();
  private final RaftGroup group;
  private volatile boolean on;

  SteadyWrites(RaftGroup group) {
    this.group = group;
    new Thread(this::run, "steady writes").start();
  }

  static byte[] command() {
    return Arrays.copyOf(Blocks.block(-1), BYTES);
  }

  void turn(boolean on) {
    this.on = on;
  }

  private void run() {
    for (long due = System.nanoTime(); ; due += EVERY_NANOS) {
      Waiting.letPassUntil(due);
      write(due);
    }
  }

  private void write(long due) {
    if (on && group.leadership() != null) {
      group
          .propose(command.clone(), Duration.ofSeconds(30))
          .thenAccept(outcome -> report(due, outcome));
    }
  }

  private static void report(long due, Outcome outcome) {
    String kind = outcome instanceof Outcome.Committed ? "written" : "failed";
    Report.say(kind, due, System.nanoTime() - due, outcome.getClass().getSimpleName());
  }
}
