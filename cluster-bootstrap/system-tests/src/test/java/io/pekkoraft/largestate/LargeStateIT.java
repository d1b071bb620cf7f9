package io.pekkoraft.largestate;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.largestate.LargeGroup.Member;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests members whose state on disk exceeds their 256 MiB of heap, under 5 MB/s of writes. The
 * leader is killed while a new member catches up. {@code LargeStateBenchmark} measures the write
 * latency.
 *
 * <p>The test runs only if {@code -Draft.state.mib=N} sets the state size in MiB, which must be at
 * least 256. It needs 25 times that much disk space.
 */
@Tag("extended")
@Timeout(value = 1, unit = TimeUnit.HOURS) // The duration depends on raft.state.mib.
@EnabledIfSystemProperty(named = "raft.state.mib", matches = "\\d+")
@Tag("journal")
class LargeStateIT {
  private static final int MIB = Integer.getInteger("raft.state.mib", 0);

  private final ExpectedState expected = new ExpectedState();

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  @Test
  void a_newcomer_catches_up_with_a_state_in_snapshot_files() throws Exception {
    catchUp(StateKind.CAPTURED);
  }

  @Test
  void a_newcomer_catches_up_with_a_state_in_a_durable_store() throws Exception {
    catchUp(StateKind.DURABLE);
  }

  @Test
  void the_leader_applies_commands_while_it_writes_a_snapshot() throws Exception {
    try (LargeGroup group = new LargeGroup(directory, directory, StateKind.CAPTURED, "256m")) {
      fill(group);
      Member leader = group.leader();
      long began = System.nanoTime();
      leader.snapshot();
      assertThat(since(began, group, "paused")).as("captures of the state").isPositive();
      assertThat(since(began, group, "written")).as("writes meanwhile").isPositive();
    }
  }

  /**
   * Fills the group. Afterwards the log is compacted, no snapshot is due, and writes are running.
   */
  private void fill(LargeGroup group) throws Exception {
    group.found(MIB);
    expected.addBlocks(MIB);
    group.writeLongLog();
    group.snapshots();
    int before = group.reports("written").size();
    group.write(true);
    group.await("writes after the snapshots", () -> group.reports("written").size() > before + 500);
  }

  private void catchUp(StateKind kind) throws Exception {
    try (LargeGroup group = new LargeGroup(directory, directory, kind, "256m")) {
      fill(group);
      Member newcomer = group.newcomer;
      long began = System.nanoTime();
      newcomer.start();
      group.write(true); // Returns once the newcomer's JVM has started.
      group.killLeaderDuringFetch(MIB);
      assertThat(newcomer.status().applied())
          .as("the newcomer's applied index when the leader was killed")
          .isZero();
      group.awaitVotes(newcomer);
      assertThat(since(began, group, "written")).as("writes meanwhile").isPositive();
      if (kind == StateKind.DURABLE) {
        assertThat(since(began, group, "paused"))
            .as("captures of the state by the sender of the snapshot")
            .isPositive();
      }

      group.write(false);
      newcomer.kill();
      newcomer.start();
      group.awaitAllApplied();
      requireAllWrites(group);
      assertThat(newcomer.fetches()).as("snapshot fetches that the newcomer began").isEqualTo(1);
    }
  }

  private static int since(long nanos, LargeGroup group, String kind) {
    return new Durations(group.reports(kind)).since(nanos).count();
  }

  private void requireAllWrites(LargeGroup group) throws InterruptedException {
    expected.addWritesUpTo(group.newcomer.content().length());
    assertThat(expected.writes()).isGreaterThanOrEqualTo(group.reports("written").size());
    for (Member member : group.running()) {
      assertThat(member.content()).isEqualTo(expected.content());
    }
  }
}
