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

/**
 * Tests idle remote clients of many sleeping groups, in real processes. {@code -Draft.groups} sets
 * the number of groups, which is 1,000 by default. {@code ManyGroupsBenchmark} measures the
 * clients' resource usage.
 */
@Tag("extended")
@Tag("load")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class IdleClientsIT {
  private static final int GROUPS = Integer.getInteger("raft.groups", 1000);

  /**
   * Long enough for an idle client to close its session and then poll the members at least once.
   */
  private static final Duration IDLE = Duration.ofSeconds(90);

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  @Test
  void idle_clients_take_little_heap_and_are_served_after_a_member_was_killed() throws Exception {
    try (GroupProcesses processes = new GroupProcesses(directory, Kind.WITH_SLEEPING_CLIENTS)) {
      Running clients = processes.startClients();
      processes.awaitLeaders(GROUPS);
      long ofOne = idleHeap(processes, clients, 1);
      long ofAll = idleHeap(processes, clients, GROUPS);
      assertThat((ofAll - ofOne) / GROUPS).as("bytes of heap for a client").isLessThan(10 << 10);

      processes.kill(processes.members().get(0));
      processes.awaitLeaders(GROUPS);
      assertThat(processes.ask(clients, "write", GROUPS)).isEqualTo(GROUPS);
    }
  }

  /** Returns the heap in use after each client has written once and become idle. */
  private static long idleHeap(GroupProcesses processes, Running clients, int count)
      throws InterruptedException {
    assertThat(processes.ask(clients, "write", count)).isEqualTo(count);
    Waiting.letPass(IDLE);
    return processes.ask(clients, "heap", count);
  }
}
