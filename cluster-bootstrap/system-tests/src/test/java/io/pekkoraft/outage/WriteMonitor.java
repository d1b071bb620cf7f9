package io.pekkoraft.outage;

import io.pekkoraft.failover.Board;
import io.pekkoraft.failover.ChildProcess;
import io.pekkoraft.failover.Report;
import io.pekkoraft.linearizability.MemberProcesses;
import io.pekkoraft.testing.Waiting;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Tracks which members acknowledge the writes of a {@link WritersProcess}. */
final class WriteMonitor implements AutoCloseable {
  private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  private final Board board = new Board();
  private final ChildProcess writers;

  /** The time of each member's first acknowledged write since {@link #watch}, or 0 if none. */
  private final long[] served;

  private long watchedSince;
  private long asked;
  private GroupStatus groupStatus = new GroupStatus(0, 0, "-", 0);

  /**
   * @param question the number of the request that this status answers
   * @param up the number of members that have finished starting
   * @param leader the leader's id, or {@code -} unless all members agree
   */
  record GroupStatus(long question, int up, String leader, long term) {}

  WriteMonitor(MemberProcesses members, Path log) throws IOException {
    this.served = new long[members.addresses().size()];
    this.writers =
        ChildProcess.start(
            members.aroundClients(),
            List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"),
            WritersProcess.class,
            members.addresses(),
            log,
            report -> board.change(() -> hear(report)));
  }

  private void hear(Report report) {
    if (report.kind().equals("standing")) {
      groupStatus =
          new GroupStatus(
              report.number(0), (int) report.number(1), report.text(2), report.number(3));
    } else {
      int member = (int) report.number(0);
      if (served[member] == 0 && report.number(1) > watchedSince) {
        served[member] = report.number(1);
      }
    }
  }

  /** Starts a new measurement. */
  void watch() {
    board.change(() -> {
      Arrays.fill(served, 0);
      watchedSince = System.nanoTime();
    });
  }

  /**
   * Returns the time from {@link #watch} until each given member has acknowledged a write.
   *
   * @throws AssertionError on timeout
   */
  Duration awaitServed(List<Integer> members, Duration patience) throws InterruptedException {
    if (!board.await(() -> members.stream().allMatch(m -> served[m] != 0), patience)) {
      throw new AssertionError(
          "no write through all of " + members + " within " + patience.toSeconds() + " s");
    }
    long last = members.stream().mapToLong(member -> served[member]).max().orElse(watchedSince);
    return Duration.ofNanos(last - watchedSince);
  }

  /** Waits until all members agree on a leader and acknowledge writes. */
  GroupStatus awaitSettled(Duration patience) throws InterruptedException {
    GroupStatus settled = await("agreement on a leader", s -> !s.leader().equals("-"), patience);
    watch();
    awaitServed(List.of(0, 1, 2), patience);
    return settled;
  }

  /** Waits until all members have finished starting, whether or not they know a leader. */
  void awaitUp(Duration patience) {
    await("all members", s -> s.up() == served.length, patience);
  }

  private GroupStatus await(String what, Predicate<GroupStatus> wanted, Duration patience) {
    return Waiting.await(what)
        .atMost(patience)
        .pollInterval(POLL_INTERVAL)
        .until(this::ask, answer -> answer.filter(wanted).isPresent())
        .orElseThrow();
  }

  private Optional<GroupStatus> ask() throws InterruptedException {
    long question = ++asked;
    writers.tell(Long.toString(question));
    boolean answered = board.await(() -> groupStatus.question() == question, REPLY_TIMEOUT);
    return answered ? Optional.of(groupStatus) : Optional.empty();
  }

  @Override
  public void close() {
    writers.end();
  }
}
