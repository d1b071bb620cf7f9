package io.pekkoraft.largestate;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.failover.Report;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Writes 5 MB a second while its member leads, however slow the answers are. Reports {@code written
 * AT NANOS} or {@code failed AT NANOS OUTCOME}, counted from when the write was due.
 */
final class SteadyWrites {
  static final int BYTES = 10_000;
  private static final long EVERY_NANOS = 2_000_000;

  private final ScheduledExecutorService clock = Executors.newSingleThreadScheduledExecutor();
  private final byte[] command = command();
  private final RaftGroup group;
  private volatile boolean on;
  private long dueNanos;

  @SuppressWarnings("FutureReturnValueIgnored") // goes on until the process ends
  SteadyWrites(RaftGroup group) {
    this.group = group;
    Runnable write = this::write;
    dueNanos = System.nanoTime();
    clock.scheduleAtFixedRate(write, 0, EVERY_NANOS, TimeUnit.NANOSECONDS);
  }

  static byte[] command() {
    return Arrays.copyOf(Blocks.block(-1), BYTES);
  }

  void turn(boolean on) {
    this.on = on;
  }

  private void write() {
    long due = dueNanos;
    dueNanos += EVERY_NANOS;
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
