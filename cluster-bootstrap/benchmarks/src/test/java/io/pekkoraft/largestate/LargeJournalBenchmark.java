package io.pekkoraft.largestate;

import io.pekkoraft.failover.Report;
import io.pekkoraft.failover.compare.Ratio;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.function.LongFunction;

/**
 * Compares a journal of N persistence ids with one of N/10, and then adds members to the large
 * journal until it has three: {@code bin/benchmark --journal-ids N}.
 */
public final class LargeJournalBenchmark {
  private static final int TURNS = 7;

  private final long ids;
  private final LargeJournal journal;

  public LargeJournalBenchmark(long ids) {
    this.ids = ids;
    this.journal = new LargeJournal(ids);
  }

  public void run(Path directory) throws Exception {
    try (var small = new LargeJournalProcess(directory, "small", null);
        var a = new LargeJournalProcess(directory, "a", null);
        var b = new LargeJournalProcess(directory, "b", a);
        var c = new LargeJournalProcess(directory, "c", a)) {
      fill(small, ids / 10);
      fill(a, ids);
      restart(small);
      restart(a);
      compare("write", small, a, count -> "writes " + journal.newIds());
      compare("recovery", small, a, count -> "recoveries " + count + " " + journal.newIds());
      small.kill();
      join(b, a);
      join(c, a);
      leaveForAMinute(c, a);
      c.ask("recoveries " + ids + " 0");
      Report live = c.ask("live " + journal.newIds());
      System.out.printf("live query: p50 %d us, p99 %d us%n", live.number(0), live.number(1));
    }
  }

  private static void fill(LargeJournalProcess member, long count) throws Exception {
    LargeJournal.found(member);
    long began = System.nanoTime();
    LargeJournal.fill(member, count);
    System.out.printf(
        "%d ids: written in %.0f s, %.2f GB on disk, at most %d MiB of memory%n",
        count, secondsSince(began), member.diskBytes() / 1e9, member.peakResidentMib());
  }

  /**
   * Kills and restarts the member. The printed time includes the start of the JVM, and ends with
   * the first confirmed write.
   */
  private void restart(LargeJournalProcess member) throws Exception {
    member.kill();
    long began = System.nanoTime();
    journal.startAndWrite(member);
    double seconds = secondsSince(began);
    System.out.printf("restart with %.2f GB: %.1f s%n", member.diskBytes() / 1e9, seconds);
  }

  private void compare(
      String name, LargeJournalProcess small, LargeJournalProcess large, LongFunction<String> ask)
      throws Exception {
    long[] ofSmall = new long[TURNS];
    long[] ofLarge = new long[TURNS];
    for (int turn = 0; turn < TURNS; turn++) {
      ofSmall[turn] = small.ask(ask.apply(ids / 10)).number(0);
      ofLarge[turn] = large.ask(ask.apply(ids)).number(0);
      System.out.printf(
          "%s: %d us in the small journal, %d us in the large%n",
          name, ofSmall[turn], ofLarge[turn]);
    }
    Arrays.sort(ofSmall);
    Arrays.sort(ofLarge);
    long smallMicros = ofSmall[TURNS / 2];
    long largeMicros = ofLarge[TURNS / 2];
    System.out.printf(
        "%s: the medians are %d us and %d us, ratio %s%n",
        name, smallMicros, largeMicros, Ratio.of(largeMicros, smallMicros));
  }

  private static void join(LargeJournalProcess newcomer, LargeJournalProcess first)
      throws Exception {
    long began = System.nanoTime();
    long peak = LargeJournal.join(newcomer, first);
    System.out.printf(
        "new member: %.0f s, at most %.2f GB on disk%n", secondsSince(began), peak / 1e9);
  }

  private void leaveForAMinute(LargeJournalProcess absent, LargeJournalProcess writer)
      throws Exception {
    long fetches = absent.snapshotFetches();
    journal.leaveForAMinute(absent, writer);
    long began = System.nanoTime();
    LargeJournal.comeBack(absent, writer);
    System.out.printf(
        "back after a minute: caught up in %.1f s, with %d snapshots%n",
        secondsSince(began), absent.snapshotFetches() - fetches);
  }

  private static double secondsSince(long nanos) {
    return (System.nanoTime() - nanos) / 1e9;
  }
}
