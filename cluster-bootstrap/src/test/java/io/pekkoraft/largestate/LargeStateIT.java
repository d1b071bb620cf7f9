package io.pekkoraft.largestate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.pekkoraft.bench.OtherWork;
import io.pekkoraft.largestate.LargeGroup.Member;
import io.pekkoraft.testing.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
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
 * {@link BareFlushes} and {@link OtherWork}, which show a disk or a machine that is not its own.
 *
 * <p>It needs the machine for itself, and runs only with {@code -Draft.state.mib=N}, 256 or more.
 * The disk, {@code -Draft.state.disk=DIRECTORY}, needs 25 times that, or 15 without the newcomer.
 * {@code -Draft.state.other_disk=DIRECTORY} gives the newcomer a disk of its own, as it would have,
 * with room for 10 times that. {@code -Draft.state.cold=true} leaves out the {@linkplain #rehearse
 * rehearsal}.
 */
@Tag("extended")
@Timeout(value = 1, unit = TimeUnit.HOURS) // as large as one asks for
@EnabledIfSystemProperty(named = "raft.state.mib", matches = "\\d+")
class LargeStateIT {
  private static final int MIB = Integer.getInteger("raft.state.mib", 0);
  private static final boolean COLD = Boolean.getBoolean("raft.state.cold");
  private static final int REHEARSED_MIB = 64;
  private static final Duration WARM_UP = Duration.ofMillis(30L * MIB);

  /** Long enough for a disk that stalls now and then; it ends before a snapshot is due. */
  private static final Duration QUIET = Duration.ofMillis(65L * MIB);

  /** A bare flush that takes longer shows that the disk, or the machine, stood still for all. */
  private static final Duration STALL = Duration.ofMillis(40);

  /** A member that lacks only the writes of half a second has caught up. */
  private static final int UNDER_WAY = 250;

  /** So many writes have the log cut. Without that a guest would need no snapshot. */
  private static final int LONG_LOG = 4_000;

  /**
   * Of writes, and the longest pause for a capture; in ms.
   *
   * @param unstalledP99 of the writes that met no {@link #STALL}
   */
  private record Times(double median, double p99, double unstalledP99, double pause) {}

  /** A measurement, which begins when this is made. */
  private record Phase(String name, long sinceNanos, OtherWork others) {
    Phase(String name) {
      this(name, System.nanoTime(), new OtherWork());
    }
  }

  private final ExpectedState expected = new ExpectedState();

  @TempDir(factory = FoundersDisk.class, cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  @TempDir(factory = OtherDisk.class)
  Path ofNewcomer;

  static final class FoundersDisk implements TempDirFactory {
    @Override
    public Path createTempDirectory(AnnotatedElementContext element, ExtensionContext test)
        throws IOException {
      return directoryOn("raft.state.disk", "founders");
    }
  }

  static final class OtherDisk implements TempDirFactory {
    @Override
    public Path createTempDirectory(AnnotatedElementContext element, ExtensionContext test)
        throws IOException {
      return directoryOn("raft.state.other_disk", "newcomer");
    }
  }

  private static Path directoryOn(String property, String name) throws IOException {
    String usual = System.getProperty("java.io.tmpdir");
    return Files.createTempDirectory(Path.of(System.getProperty(property, usual)), name);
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
      warmUp(group);
      Phase writing = new Phase("a snapshot of the leader");
      group.leader().snapshot();
      assertThat(print(group, writing).pause()).isPositive().isLessThanOrEqualTo(50);
    }
  }

  /**
   * Each founder leads once while a guest joins. Code that runs for the first time has its JVM
   * compile for seconds, and here all JVMs would do that at once, on the same cores.
   */
  private static void rehearse(LargeGroup group) throws Exception {
    group.write(true);
    group.await("a long log", () -> group.leader().status().last() >= LONG_LOG);
    group.write(false);
    for (int i = 0; i < group.founders.size(); i++) {
      Member guest = group.guests.get(i);
      snapshots(group);
      group.founders.get(i).lead();
      guest.start();
      guest.status(); // answered when its JVM has started
      group.write(true);
      awaitVotes(group, guest);
      assertThat(guest.fetches()).as("snapshots that a guest has fetched").isPositive();
      guest.remove();
      group.write(false);
      group.awaitAllApplied();
    }
  }

  /** Blocks make a large state of next to no log. */
  private static void snapshots(LargeGroup group) throws InterruptedException {
    for (Member founder : group.founders) {
      founder.snapshot();
    }
  }

  private void warmUp(LargeGroup group) throws Exception {
    group.found(REHEARSED_MIB);
    expected.addBlocks(REHEARSED_MIB);
    if (!COLD) {
      rehearse(group);
      expected.addWritesUpTo(group.leader().content().length());
    }
    int rest = (int) Math.max(0, MIB - expected.content().length() / Blocks.BLOCK);
    group.add(rest);
    expected.addBlocks(rest);
    settle(group);
  }

  /**
   * No snapshot falls due in the phase that follows. All founders would write theirs at once, and
   * here to one disk: the phase that happens to have them would measure that.
   */
  private static void settle(LargeGroup group) throws Exception {
    group.write(false);
    snapshots(group);
    group.write(true);
    Waiting.letPass(WARM_UP); // for the compilers, and the disk
  }

  private static Times quiet(LargeGroup group, StateKind kind) throws Exception {
    Phase phase = new Phase(kind + ", quiet");
    Waiting.letPass(QUIET);
    Times quiet = print(group, phase);
    assertThat(quiet.median())
        .as("the links are slow")
        .isGreaterThan((double) LargeGroup.ROUND_TRIP.toMillis());
    assumeTrue(
        quiet.unstalledP99() < 3 * quiet.median(), "the machine is not quiet: any p99 would pass");
    return quiet;
  }

  private void run(StateKind kind) throws Exception {
    try (LargeGroup group = new LargeGroup(directory, ofNewcomer, kind, "256m")) {
      warmUp(group);
      Times quiet = quiet(group, kind);
      settle(group);
      group.newcomer.start();
      group.write(true); // answered when its JVM has started
      Phase phase = new Phase(kind + ", catching up");
      catchUp(group);
      Times catchingUp = print(group, phase);

      group.write(false);
      group.newcomer.kill();
      group.newcomer.start();
      group.awaitAllApplied();
      requireAllWrites(group);
      assertThat(group.newcomer.fetches()).as("snapshots that were begun").isEqualTo(1);
      assertThat(catchingUp.unstalledP99())
          .as("p99 while it catches up, without stalls: they would raise the quiet one too")
          .isLessThanOrEqualTo(2 * quiet.unstalledP99());
      assertThat(catchingUp.p99())
          .as("p99 while it catches up")
          .isLessThanOrEqualTo(2 * quiet.p99());
      assertThat(catchingUp.pause()).as("the longest pause of apply").isLessThanOrEqualTo(50);
      if (kind == StateKind.DURABLE) {
        assertThat(catchingUp.pause()).as("the sender has captured its state").isPositive();
      }
    }
  }

  private static void catchUp(LargeGroup group) throws Exception {
    Member newcomer = group.newcomer;
    group.await(
        "a third of the snapshot", () -> newcomer.receivedBytes() > (long) MIB * Blocks.BLOCK / 3);
    group.leader().kill();
    assertThat(newcomer.status().applied()).as("when the leader was killed").isZero();
    awaitVotes(group, newcomer);
  }

  private static void awaitVotes(LargeGroup group, Member newcomer) throws Exception {
    group.await(
        "the newcomer has caught up, and votes",
        () -> {
          long last = group.leader().status().last();
          LargeGroup.Status status = newcomer.status();
          return status.votes() && status.applied() >= last - UNDER_WAY;
        });
  }

  private void requireAllWrites(LargeGroup group) throws InterruptedException {
    expected.addWritesUpTo(group.newcomer.content().length());
    assertThat(expected.writes()).isGreaterThanOrEqualTo(group.reports("written").size());
    for (Member member : group.running()) {
      assertThat(member.content()).isEqualTo(expected.content());
    }
  }

  private static Times print(LargeGroup group, Phase phase) throws Exception {
    Function<String, Durations> reported =
        kind -> new Durations(group.reports(kind)).since(phase.sinceNanos());
    Durations written = reported.apply("written");
    Durations paused = reported.apply("paused");
    Durations flushed = reported.apply("flushed");
    Durations unstalled = written.apartFrom(flushed.longerThan(STALL));
    System.out.printf(
        Locale.ROOT,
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
    return new Times(
        written.quantile(0.5),
        written.quantile(0.99),
        unstalled.quantile(0.99),
        paused.quantile(1));
  }
}
