package io.pekkoraft.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.log.LogEntry;
import io.pekkoraft.message.NodeCommand;
import io.pekkoraft.role.NodeSettings;
import io.pekkoraft.role.SnapshotSettings;
import io.pekkoraft.testkit.engine.SimulatedMember;
import io.pekkoraft.testkit.engine.SimulationListener;
import io.pekkoraft.testkit.engine.Simulator;
import io.pekkoraft.testkit.workload.HashStateMachine;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the conditions that trigger a snapshot. */
class SnapshotTriggersTest {
  private static Cluster cluster(SnapshotSettings snapshots) {
    Cluster cluster =
        RaftTestKit.of(HashStateMachine::new)
            .settings(NodeSettings.DEFAULTS.with(snapshots))
            .start();
    cluster.awaitLeader();
    return cluster;
  }

  private static void apply(Cluster cluster, int commands) {
    for (int i = 0; i < commands; i++) {
      Operation operation =
          cluster.propose(cluster.awaitLeader(), new byte[8], Duration.ofSeconds(3));
      cluster.await("it is committed", Duration.ofSeconds(3), operation::isCommitted);
    }
    cluster.awaitConverged();
  }

  @Test
  void a_snapshot_is_taken_after_the_configured_number_of_entries() {
    Cluster cluster = cluster(new SnapshotSettings(100L, null, 1, 1L << 30));
    apply(cluster, 50);
    assertThat(cluster.members()).allMatch(member -> cluster.status(member).snapshotIndex() == 0);
    apply(cluster, 60);
    cluster.elapse(Duration.ofSeconds(1));
    assertThat(cluster.members()).allMatch(member -> cluster.status(member).snapshotIndex() >= 100);
  }

  @Test
  void a_snapshot_is_taken_after_the_configured_interval_if_anything_was_applied() {
    Cluster cluster = cluster(new SnapshotSettings(null, Duration.ofMinutes(1), 1, 1L << 30));
    apply(cluster, 5);
    assertThat(cluster.members()).allMatch(member -> cluster.status(member).snapshotIndex() == 0);
    cluster.elapse(Duration.ofMinutes(1));
    long index = cluster.status(cluster.awaitLeader()).snapshotIndex();
    assertThat(index).isPositive();
    cluster.elapse(Duration.ofMinutes(2));
    assertThat(cluster.members())
        .allMatch(member -> cluster.status(member).snapshotIndex() == index);
  }

  /** Commands arrive faster than they are applied, so the log stays full of unapplied entries. */
  @Test
  void a_lagging_state_machine_takes_a_snapshot_only_if_it_frees_much_of_the_log() {
    int retainedBytes = 8 << 20;
    int commandBytes = 128 << 10;
    NodeSettings settings =
        new NodeSettings(
            Duration.ofMillis(100),
            Duration.ofMillis(1000),
            0.1,
            16,
            commandBytes,
            4,
            commandBytes,
            retainedBytes,
            retainedBytes,
            128);
    Cluster cluster = Cluster.of(1, settings, 1);
    String member = cluster.awaitLeader();
    Simulator simulation = cluster.simulator();
    List<Long> taken = new ArrayList<>();
    simulation.listen(
        new SimulationListener() {
          @Override
          public void handles(SimulatedMember node, NodeCommand command) {
            if (command instanceof NodeCommand.SnapshotTaken snapshot) {
              taken.add(snapshot.index());
            }
          }
        });
    simulation.options().setApply(Duration.ofMillis(100).toNanos());
    cluster.every(
        Duration.ofMillis(20),
        () ->
            simulation
                .operations()
                .propose(cluster.member(member), commandBytes, Duration.ofMinutes(1)));

    long entriesInFullLog = retainedBytes / LogEntry.heapBytes(commandBytes);
    cluster.await(
        "five times the log's capacity is applied",
        Duration.ofMinutes(2),
        () -> cluster.appliedIndex(member) > 5 * entriesInFullLog);
    assertThat(taken).hasSizeBetween(4, 10);
  }
}
