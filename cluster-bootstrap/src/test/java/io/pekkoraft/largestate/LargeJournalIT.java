package io.pekkoraft.largestate;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.failover.Report;
import io.pekkoraft.testing.Waiting;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Fills one journal with {@code -Draft.journal.ids=10000000} ids, which makes 10 GB, and another
 * with a tenth of them. It compares the two, and then lets the large one grow to three members. It
 * needs four times that size on disk, and the machine for itself.
 */
@Tag("extended")
@EnabledOnOs(OS.LINUX)
@EnabledIfSystemProperty(named = "raft.journal.ids", matches = "\\d+")
class LargeJournalIT {
  private static final long IDS = Long.getLong("raft.journal.ids", 0);
  private static final int TURNS = 7;
  private static final int MISSED_PER_SECOND = 5000;

  /** A missed figure does not keep the later ones from being measured. */
  private final SoftAssertions figures = new SoftAssertions();

  private long unusedId = IDS;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  @Test
  @Timeout(value = 2, unit = TimeUnit.HOURS)
  void a_large_history_costs_no_more_heap_and_little_more_time() throws Exception {
    try (var small = new LargeJournalProcess(directory, "small", null);
        var a = new LargeJournalProcess(directory, "a", null);
        var b = new LargeJournalProcess(directory, "b", a);
        var c = new LargeJournalProcess(directory, "c", a)) {
      fill(small, IDS / 10);
      fill(a, IDS);
      restart(small);
      restart(a);
      compare("write", small, a, ids -> "writes " + newIds());
      compare("recovery", small, a, ids -> "recoveries " + ids + " " + newIds());
      small.kill();
      join(b, a);
      join(c, a);
      leaveForAMinute(c, a);
      c.ask("recoveries " + IDS + " 0");
      Report live = c.ask("live " + newIds());
      System.out.printf("live query: p50 %d us, p99 %d us%n", live.number(0), live.number(1));
      figures.assertThat(live.number(1)).as("p99 of a live query in us").isLessThan(50_000);
      figures.assertAll();
    }
  }

  private static void fill(LargeJournalProcess member, long ids) throws Exception {
    member.start();
    member.ask("ready");
    long began = System.nanoTime();
    member.ask("fill 0 " + ids);
    System.out.printf(
        "%d ids: written in %.0f s, %.2f GB on disk, at most %d MiB of memory%n",
        ids, secondsSince(began), member.diskBytes() / 1e9, member.peakResidentMib());
    assertThat(member.diskBytes()).isGreaterThan(ids * JournalLoad.EVENT_BYTES);
  }

  /** The time includes the start of the JVM, and ends with the first confirmed write. */
  private void restart(LargeJournalProcess member) throws Exception {
    member.kill();
    long began = System.nanoTime();
    member.start();
    long id = newIds();
    member.ask("fill " + id + " " + (id + 1));
    double seconds = secondsSince(began);
    System.out.printf("restart with %.2f GB: %.1f s%n", member.diskBytes() / 1e9, seconds);
    figures.assertThat(seconds).as("seconds for a restart").isLessThan(10);
  }

  private void compare(
      String name, LargeJournalProcess small, LargeJournalProcess large, LongFunction<String> ask)
      throws Exception {
    double[] ratios = new double[TURNS];
    for (int turn = 0; turn < TURNS; turn++) {
      long ofSmall = small.ask(ask.apply(IDS / 10)).number(0);
      long ofLarge = large.ask(ask.apply(IDS)).number(0);
      System.out.printf(
          "%s: %d us in the small journal, %d us in the large%n", name, ofSmall, ofLarge);
      ratios[turn] = (double) ofLarge / ofSmall;
    }
    Arrays.sort(ratios);
    System.out.printf("%s: the median ratio is %.2f%n", name, ratios[TURNS / 2]);
    figures.assertThat(ratios[TURNS / 2]).as("ratio of the times of a " + name).isLessThan(1.5);
  }

  private void join(LargeJournalProcess newcomer, LargeJournalProcess first) throws Exception {
    long began = System.nanoTime();
    long index = first.appliedIndex();
    long peak = 0;
    newcomer.start();
    do {
      Waiting.letPass(Duration.ofMillis(500));
      peak = Math.max(peak, newcomer.diskBytes());
    } while (newcomer.appliedIndex() < index || !newcomer.isVoter());
    System.out.printf(
        "new member: %.0f s, at most %.2f GB on disk%n", secondsSince(began), peak / 1e9);
    assertThat(newcomer.snapshotFetches()).isPositive();
    figures.assertThat(peak).as("bytes on a new member").isLessThan(first.diskBytes() * 12 / 10);
  }

  private void leaveForAMinute(LargeJournalProcess absent, LargeJournalProcess writer)
      throws Exception {
    long fetches = absent.snapshotFetches();
    absent.kill();
    long left = System.nanoTime();
    for (int second = 1; second <= 60; second++) {
      long from = newIds();
      writer.ask("fill " + from + " " + (from + MISSED_PER_SECOND));
      Waiting.letPass(Duration.ofSeconds(second).minusNanos(System.nanoTime() - left));
    }
    long index = writer.appliedIndex();
    long began = System.nanoTime();
    absent.start();
    while (absent.appliedIndex() < index) {
      Waiting.letPass(Duration.ofMillis(100));
    }
    System.out.printf("back after a minute: caught up in %.1f s%n", secondsSince(began));
    figures.assertThat(absent.snapshotFetches()).as("fetched snapshots").isEqualTo(fetches);
  }

  /** Returns the first of a million numbers that no id has yet. */
  private long newIds() {
    unusedId += 1_000_000;
    return unusedId;
  }

  private static double secondsSince(long nanos) {
    return (System.nanoTime() - nanos) / 1e9;
  }
}
