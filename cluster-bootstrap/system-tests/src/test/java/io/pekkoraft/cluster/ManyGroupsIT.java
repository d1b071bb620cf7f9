package io.pekkoraft.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.cluster.GroupProcesses.Kind;
import io.pekkoraft.cluster.GroupProcesses.Running;
import io.pekkoraft.testing.Waiting;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Runs many three-member groups in three real processes. {@code -Draft.groups} sets the number of
 * groups, which is 1,000 by default and must be above 32. {@code ManyGroupsBenchmark} measures the
 * resource usage of such groups.
 */
@Tag("extended")
@Tag("load")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class ManyGroupsIT {
  private static final int GROUPS = Integer.getInteger("raft.groups", 1000);
  private static final int BUSY_GROUPS = 64;

  /**
   * The time limit for a failover: about three times as long as {@code ManyGroupsBenchmark}
   * measures on two slow cores.
   */
  private static final Duration FAILOVER = Duration.ofSeconds(10);

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  @ParameterizedTest
  @EnumSource(names = {"DEFAULT", "GROWN"})
  void idle_groups_fall_asleep_and_take_little_heap(Kind kind) throws Exception {
    try (GroupProcesses processes = new GroupProcesses(directory, kind)) {
      processes.awaitComplete(1);
      long heapOfOne = processes.sum("heap", 1);
      processes.awaitComplete(GROUPS);
      // A few members are always awake, because each sleeping group wakes periodically.
      processes
          .await("nine in ten members sleep")
          .until(() -> processes.sum("asleep", GROUPS), asleep -> asleep >= GROUPS * 3L * 9 / 10);
      processes
          .await("a member takes at most 50 KiB of heap")
          .until(() -> processes.kibOfEachMember(GROUPS, heapOfOne), kib -> kib <= 50);
    }
  }

  @Test
  void sleeping_groups_elect_new_leaders_after_a_process_is_killed() throws Exception {
    try (GroupProcesses processes = new GroupProcesses(directory, Kind.DEFAULT)) {
      killLeaderOfMost(processes);
      processes.awaitLeaders(GROUPS, FAILOVER);
    }
  }

  @Test
  void sleeping_groups_confirm_a_burst_of_writes_after_a_kill() throws Exception {
    writeToAllAfterKill(Kind.SLEEPING);
  }

  @Test
  void awake_groups_elect_new_leaders_after_a_kill_and_confirm_writes() throws Exception {
    writeToAllAfterKill(Kind.AWAKE_AT_HALF_RATE);
  }

  @Test
  void busy_groups_serve_8000_outstanding_writes_and_all_accept_writes_afterwards()
      throws Exception {
    try (GroupProcesses processes = new GroupProcesses(directory, Kind.SLEEPING)) {
      processes.awaitLeaders(BUSY_GROUPS);
      processes.handOver(BUSY_GROUPS);
      processes.awaitLeaders(BUSY_GROUPS);
      Running leader = processes.members().get(0);
      processes
          .await("writes are confirmed under load")
          .until(() -> processes.ask(leader, "full-load", BUSY_GROUPS) > 0);
      processes.awaitLeaders(BUSY_GROUPS);
      assertThat(processes.sum("write", BUSY_GROUPS)).isEqualTo(BUSY_GROUPS);
    }
  }

  private void writeToAllAfterKill(Kind kind) throws Exception {
    try (GroupProcesses processes = new GroupProcesses(directory, kind)) {
      killLeaderOfMost(processes);
      processes.awaitLeaders(GROUPS, FAILOVER);
      assertThat(processes.sum("write", GROUPS)).isEqualTo(GROUPS);
    }
  }

  /**
   * Writes to all groups, lets them idle, and then kills the process that leads the most groups.
   */
  private static void killLeaderOfMost(GroupProcesses processes) throws InterruptedException {
    processes.awaitLeaders(GROUPS);
    assertThat(processes.sum("write", GROUPS)).isPositive();
    Waiting.letPass(GroupProcesses.SLEEP_CYCLE);
    Running victim = processes.leaderOfMost(GROUPS);
    assertThat(processes.ask(victim, "led", GROUPS)).isGreaterThanOrEqualTo(GROUPS * 3L / 10);
    processes.kill(victim);
  }
}
