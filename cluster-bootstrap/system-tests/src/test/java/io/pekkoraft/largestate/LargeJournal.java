package io.pekkoraft.largestate;

import io.pekkoraft.testing.Waiting;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** The steps that {@link LargeJournalIT} checks and {@code LargeJournalBenchmark} times. */
final class LargeJournal {
  private static final int MISSED_PER_SECOND = 5000;
  private static final Duration CATCHING_UP = Duration.ofHours(1);

  private long unusedId;

  /** Persistence ids are numbered. The numbers below {@code ids} are reserved for {@link #fill}. */
  LargeJournal(long ids) {
    unusedId = ids;
  }

  /** Starts a member that has no history, and waits until it is ready. */
  static void found(LargeJournalProcess member) throws Exception {
    member.start();
    member.ask("ready");
  }

  static void fill(LargeJournalProcess member, long ids) throws InterruptedException {
    member.ask("fill 0 " + ids);
  }

  /** Starts a member that was killed, and returns after its first confirmed write. */
  void startAndWrite(LargeJournalProcess member) throws Exception {
    member.start();
    long id = newIds();
    member.ask("fill " + id + " " + (id + 1));
  }

  /** Waits until the newcomer has caught up and votes, and returns its peak disk usage in bytes. */
  static long join(LargeJournalProcess newcomer, LargeJournalProcess first) throws Exception {
    long index = first.appliedIndex();
    AtomicLong peak = new AtomicLong();
    newcomer.start();
    Waiting.await("the newcomer has caught up, and votes")
        .atMost(CATCHING_UP)
        .pollInterval(Duration.ofMillis(500))
        .until(() -> {
          boolean votes = newcomer.appliedIndex() >= index && newcomer.isVoter();
          peak.accumulateAndGet(newcomer.diskBytes(), Math::max);
          return votes;
        });
    return peak.get();
  }

  /** Kills a member, and writes for a minute without it. */
  void leaveForAMinute(LargeJournalProcess absent, LargeJournalProcess writer)
      throws InterruptedException {
    absent.kill();
    long left = System.nanoTime();
    for (int second = 1; second <= 60; second++) {
      long from = newIds();
      writer.ask("fill " + from + " " + (from + MISSED_PER_SECOND));
      Waiting.letPassUntil(left + TimeUnit.SECONDS.toNanos(second));
    }
  }

  static void comeBack(LargeJournalProcess absent, LargeJournalProcess writer) throws Exception {
    long index = writer.appliedIndex();
    absent.start();
    Waiting.await("the member has caught up")
        .atMost(CATCHING_UP)
        .pollInterval(Duration.ofMillis(100))
        .until(() -> absent.appliedIndex() >= index);
  }

  /** Reserves a million unused id numbers, and returns the first of them. */
  long newIds() {
    unusedId += 1_000_000;
    return unusedId;
  }
}
