package io.pekkoraft.largestate;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.failover.Board;
import io.pekkoraft.failover.Report;
import io.pekkoraft.largestate.LargeGroup.Content;
import io.pekkoraft.largestate.LargeGroup.Member;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.extension.AnnotatedElementContext;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.io.TempDirFactory;

/**
 * Members with 256 MiB of heap have a larger state on disk, and take 5 MB of writes in a second. A
 * new one catches up, and the leader is killed meanwhile. Prints how long writes took, beside
 * {@link BareFlushes}: where those wait, the disk or the machine does.
 *
 * <p>It needs the machine for itself, and runs only with {@code -Draft.state.mib=N}, 256 or more.
 * The disk needs 25 times that. {@code -Draft.state.other-disk=DIRECTORY} gives the newcomer a disk
 * of its own, as it would have, with room for 8 times that.
 */
@Tag("sweep")
@Tag("processes")
@Timeout(value = 1, unit = TimeUnit.HOURS) // as large as one asks for
@EnabledIfSystemProperty(named = "raft.state.mib", matches = "\\d+")
class LargeStateIT {
  private static final int MIB = Integer.getInteger("raft.state.mib", 0);
  private static final Duration QUIET = Duration.ofMillis(30L * MIB);

  /** A member that lacks only the writes of half a second has caught up. */
  private static final int UNDER_WAY = 250;

  /** Of writes, and the longest between two commands with a capture in between; in ms. */
  private record Times(double median, double p99, double pause) {}

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  @TempDir(factory = OtherDisk.class)
  Path ofNewcomer;

  static final class OtherDisk implements TempDirFactory {
    @Override
    public Path createTempDirectory(AnnotatedElementContext element, ExtensionContext test)
        throws IOException {
      String usual = System.getProperty("java.io.tmpdir");
      return Files.createTempDirectory(
          Path.of(System.getProperty("raft.state.other-disk", usual)), "newcomer");
    }
  }

  @Test
  void a_newcomer_catches_up_with_a_state_of_which_all_write_snapshots() throws Exception {
    run(StateKind.CAPTURED);
  }

  @Test
  void a_newcomer_catches_up_with_a_state_in_a_store_of_its_own() throws Exception {
    run(StateKind.DURABLE);
  }

  @Test
  void the_leader_writes_a_snapshot_beside_commands() throws Exception {
    try (LargeGroup group = new LargeGroup(directory, ofNewcomer, StateKind.CAPTURED, "256m")) {
      Times unused = beginQuietly(group, StateKind.CAPTURED);
      long began = System.nanoTime();
      group.leader().snapshot();
      assertThat(print(group, "a snapshot of the leader", began).pause()).isBetween(0.1, 50.0);
    }
  }

  private static Times beginQuietly(LargeGroup group, StateKind kind) throws Exception {
    group.found(MIB);
    for (Member founder : group.founders) {
      founder.snapshot(); // the state has grown from next to no log
    }
    group.write(true);
    Board.elapse(QUIET); // for the compilers
    long began = System.nanoTime();
    Board.elapse(QUIET);
    Times quiet = print(group, kind + ", quiet", began);
    assertThat(quiet.median())
        .as("the links are slow")
        .isGreaterThan((double) LargeGroup.ROUND_TRIP.toMillis());
    return quiet;
  }

  private void run(StateKind kind) throws Exception {
    try (LargeGroup group = new LargeGroup(directory, ofNewcomer, kind, "256m")) {
      Times quiet = beginQuietly(group, kind);
      group.newcomer.start();
      group.write(true); // answered when its JVM has started
      long joined = System.nanoTime();
      catchUp(group);
      Times catchingUp = print(group, kind + ", catching up", joined);

      group.write(false);
      group.newcomer.kill();
      group.newcomer.start();
      group.awaitAllApplied();
      requireAllWrites(group);
      assertThat(group.newcomer.fetches()).as("snapshots that were begun").isEqualTo(1);
      assertThat(catchingUp.p99())
          .as("p99 while it catches up")
          .isLessThanOrEqualTo(2 * quiet.p99());
      assertThat(catchingUp.pause()).as("the longest pause for a capture").isLessThanOrEqualTo(50);
    }
  }

  private static void catchUp(LargeGroup group) throws Exception {
    Member newcomer = group.newcomer;
    group.await(
        "a third of the snapshot", () -> newcomer.receivedBytes() > (long) MIB * Blocks.BLOCK / 3);
    group.leader().kill();
    assertThat(newcomer.status().applied()).as("when the leader was killed").isZero();
    group.await(
        "the newcomer has caught up, and votes",
        () -> {
          long last = group.leader().status().last();
          LargeGroup.Status status = newcomer.status();
          return status.votes() && status.applied() >= last - UNDER_WAY;
        });
  }

  private static void requireAllWrites(LargeGroup group) throws InterruptedException {
    long length = group.newcomer.content().length();
    long writes = (length - (long) MIB * Blocks.BLOCK) / SteadyWrites.BYTES;
    assertThat(writes).isGreaterThanOrEqualTo(group.reports("written").size());
    CRC32C sum = new CRC32C();
    for (int block = 0; block < MIB; block++) {
      sum.update(Blocks.block(block));
    }
    byte[] command = SteadyWrites.command();
    for (long write = 0; write < writes; write++) {
      sum.update(command);
    }
    for (Member member : group.running()) {
      assertThat(member.content()).isEqualTo(new Content(length, sum.getValue()));
    }
  }

  private static Times print(LargeGroup group, String phase, long sinceNanos) throws Exception {
    double[] written = millis(group.reports("written"), sinceNanos);
    double[] paused = millis(group.reports("paused"), sinceNanos);
    System.out.printf(
        Locale.ROOT,
        "%s: %.0f s, term %d, %d writes, %d failed; p50 %.1f ms, p99 %.1f, longest %.0f;"
            + " %d captures, longest pause %.1f ms; p99 of a bare flush %.1f ms%n",
        phase,
        (System.nanoTime() - sinceNanos) / 1e9,
        group.leader().status().term(),
        written.length,
        millis(group.reports("failed"), sinceNanos).length,
        quantile(written, 0.5),
        quantile(written, 0.99),
        quantile(written, 1),
        paused.length,
        quantile(paused, 1),
        quantile(millis(group.reports("flushed"), sinceNanos), 0.99));
    return new Times(quantile(written, 0.5), quantile(written, 0.99), quantile(paused, 1));
  }

  private static double[] millis(List<Report> reports, long sinceNanos) {
    return reports.stream()
        .filter(report -> report.number(0) - sinceNanos >= 0)
        .mapToDouble(report -> report.number(1) / 1e6)
        .sorted()
        .toArray();
  }

  private static double quantile(double[] sorted, double share) {
    return sorted.length == 0 ? 0 : sorted[(int) Math.ceil(share * sorted.length) - 1];
  }
}
