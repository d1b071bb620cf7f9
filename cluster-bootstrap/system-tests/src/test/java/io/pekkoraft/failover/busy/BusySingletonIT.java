package io.pekkoraft.failover.busy;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.failover.busy.BusyCluster.Result;
import io.pekkoraft.failover.busy.BusyNode.Stage;
import io.pekkoraft.testing.Program;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compares our singleton with Pekko's in real processes. It counts lost messages, cancelled timers
 * that fired, and work that an instance did after its successor had started. It needs an idle
 * machine: {@code mvn -pl :system-tests -am verify -Dtest=None -Dit.test=BusySingletonIT}.
 */
@Tag("extended")
@Tag("downing")
class BusySingletonIT {
  private BusyCluster cluster;

  @BeforeEach
  void create(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory) {
    cluster = new BusyCluster(directory);
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void a_crash_of_the_host_loses_no_more_messages_than_with_pekkos_singleton() throws IOException {
    cluster.start(Stage.RAFT_SINGLETON, Program.CLASS_PATH);
    cluster.quiet("a");
    cluster.process("a").end();

    assertThat(noWorseThanPekko("crash of the host").instances()).isEqualTo(2);
  }

  @Test
  void no_message_is_lost_when_the_leader_crashes_and_another_node_hosts_the_singleton()
      throws IOException {
    cluster.start(Stage.RAFT_SINGLETON, Program.CLASS_PATH);
    cluster.makeLeader("c");
    cluster.quiet("c");
    fillMailboxes(5000, Duration.ofMillis(1));
    cluster.process("c").end();

    WorkLog.Counts ours = noWorseThanPekko("crash of the leader");
    assertThat(ours.lost()).isZero();
    assertThat(ours.instances()).isOne();
  }

  @Test
  void a_rolling_update_waits_for_a_handler_that_outlasts_the_shutdown_phases() throws IOException {
    cluster.start(Stage.RAFT_SINGLETON, Program.CLASS_PATH);
    cluster.update("a", Stage.RAFT_SINGLETON, Duration.ofSeconds(16));
    cluster.update("b", Stage.RAFT_SINGLETON, Duration.ofSeconds(3));
    cluster.update("c", Stage.RAFT_SINGLETON, Duration.ofSeconds(3));

    assertThat(noWorseThanPekko("rolling update").instances()).isGreaterThan(1);
  }

  @Test
  void the_instance_empties_its_mailbox_when_all_nodes_shut_down() throws IOException {
    cluster.start(Stage.RAFT_SINGLETON, Program.CLASS_PATH);
    BusyCluster.IDS.forEach(cluster::quiet);
    fillMailboxes(120, Duration.ofMillis(50));
    BusyCluster.IDS.forEach(id -> cluster.process(id).terminate());
    BusyCluster.IDS.forEach(cluster::awaitEnd);

    assertThat(noWorseThanPekko("full stop").lost()).isZero();
  }

  @Test
  void a_rolling_migration_from_pekkos_singleton_never_runs_two_instances() throws IOException {
    cluster.start(Stage.BEFORE_MOVE, Program.CLASS_PATH);
    for (Stage stage : List.of(Stage.FIRST_RELEASE, Stage.SECOND_RELEASE)) {
      // Node a hosts the singleton at first. Update that node last, so that the old instance still
      // runs when the other nodes are already updated.
      for (String id : List.of("c", "b", "a")) {
        cluster.update(id, stage, Duration.ofSeconds(1));
      }
    }

    assertThat(noWorseThanPekko("rolling move").instances()).isGreaterThan(2);
  }

  /** Sends the jobs, and returns when both singletons have begun a tenth of them. */
  private void fillMailboxes(int jobs, Duration each) {
    List<Long> sent = Stream.generate(() -> cluster.send("a", each)).limit(jobs).toList();
    cluster.awaitHandled(sent.get(jobs / 10));
  }

  private WorkLog.Counts noWorseThanPekko(String scenario) {
    Result result = cluster.finish(scenario);
    WorkLog.Counts ours = result.ours();
    assertThat(ours.lost()).as("lost in %s", result).isLessThanOrEqualTo(result.pekkos().lost());
    assertThat(ours.repeated()).as("repeated messages").isZero();
    assertThat(ours.wrongTimers()).as("cancelled timers that arrived").isZero();
    assertThat(ours.stepsBesideSuccessor())
        .as("steps of work after a successor had started")
        .isZero();
    return ours;
  }
}
