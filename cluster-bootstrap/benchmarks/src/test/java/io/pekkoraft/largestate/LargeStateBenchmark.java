package io.pekkoraft.largestate;

import io.pekkoraft.bench.OtherWork;
import io.pekkoraft.largestate.LargeGroup.Member;
import io.pekkoraft.testing.Waiting;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Function;

/**
 * Prints how long writes take while a new member fetches a large state: {@code bin/benchmark
 * --state-mib N}. {@link BareFlushes} and {@link OtherWork} show whether the disk or the machine
 * was busy with something else.
 *
 * @param newcomerDirectory the directory for the data of the new members, which may be on another
 *     disk
 */
public record LargeStateBenchmark(Path directory, Path newcomerDirectory, int mib) {
  private static final int WARM_UP_MIB = 64;

  /**
   * If a flush by {@link BareFlushes} takes longer than this, the whole disk or machine has
   * stalled.
   */
  private static final Duration STALL = Duration.ofMillis(40);

  /** A measured period, which begins when the record is created. */
  private record Phase(String name, long sinceNanos, OtherWork others) {
    Phase(String name) {
      this(name, System.nanoTime(), new OtherWork());
    }
  }

  public void run() throws Exception {
    measure(StateKind.CAPTURED);
    measure(StateKind.DURABLE);
  }

  private void measure(StateKind kind) throws Exception {
    Path other = Files.createDirectories(newcomerDirectory.resolve(kind.name()));
    try (LargeGroup group = new LargeGroup(directory.resolve(kind.name()), other, kind, "256m")) {
      group.found(WARM_UP_MIB);
      warmUp(group);
      group.add((int) Math.max(0, mib - group.leader().content().length() / Blocks.BLOCK));

      settle(group);
      Phase quiet = new Phase(kind + ", quiet");
      // Long enough to include occasional disk stalls, but too short to trigger a snapshot.
      Waiting.letPass(Duration.ofMillis(65L * mib));
      print(group, quiet);

      if (kind == StateKind.CAPTURED) {
        Phase writing = new Phase(kind + ", a snapshot of the leader");
        group.leader().snapshot();
        print(group, writing);
      }

      settle(group);
      group.newcomer.start();
      group.write(true); // returns only when the newcomer's JVM has started
      Phase catchingUp = new Phase(kind + ", catching up");
      group.killLeaderDuringFetch(mib);
      group.awaitVotes(group.newcomer);
      print(group, catchingUp);
    }
  }

  /**
   * Warms up the JVMs: each founder leads once while a temporary member joins. Otherwise all JIT
   * compilers would compete for the cores during the measurement.
   */
  private static void warmUp(LargeGroup group) throws Exception {
    group.writeLongLog();
    for (int i = 0; i < group.founders.size(); i++) {
      Member guest = group.guests.get(i);
      group.snapshots();
      group.founders.get(i).lead();
      guest.start();
      guest.status(); // returns only when the guest's JVM has started
      group.write(true);
      group.awaitVotes(guest);
      guest.remove();
      group.write(false);
      group.awaitAllApplied();
    }
  }

  /**
   * Takes snapshots now, so that none is due in the next phase. Otherwise all founders would write
   * their snapshots to the same disk at once during that phase, which would distort the
   * measurement.
   */
  private void settle(LargeGroup group) throws Exception {
    group.write(false);
    group.snapshots();
    group.write(true);
    Waiting.letPass(Duration.ofMillis(30L * mib)); // lets the JIT and the disk become idle
  }

  private static void print(LargeGroup group, Phase phase) throws Exception {
    Function<String, Durations> reported =
        kind -> new Durations(group.reports(kind)).since(phase.sinceNanos());
    Durations written = reported.apply("written");
    Durations paused = reported.apply("paused");
    Durations flushed = reported.apply("flushed");
    Durations unstalled = written.apartFrom(flushed.longerThan(STALL));
    System.out.printf(
        "%s: %.0f s, term %d, %d writes, %d failed; p50 %.1f ms, p99 %.1f, longest %.0f; %d"
            + " captures, longest pause %.1f ms; p99 of a bare flush %.1f ms; %.1f %% met a stall,"
            + " p99 of the others %.1f; other work %.0f %%%n",
        phase.name(),
        (System.nanoTime() - phase.sinceNanos()) / 1e9,
        group.leader().status().term(),
        written.count(),
        reported.apply("failed").count(),
        written.quantile(0.5),
        written.quantile(0.99),
        written.quantile(1),
        paused.count(),
        paused.quantile(1),
        flushed.quantile(0.99),
        100 - 100.0 * unstalled.count() / written.count(),
        unstalled.quantile(0.99),
        100 * phase.others().share());
  }
}
