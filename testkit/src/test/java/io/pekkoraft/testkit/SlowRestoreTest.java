package io.pekkoraft.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SlowRestoreTest {
  private final Cluster cluster = RaftTestKit.protocol().start();

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void a_member_that_restores_slowly_needs_no_second_snapshot(boolean leaderChanges) {
    String leader = cluster.awaitLeader();
    String slow = cluster.others(leader).get(0);
    cluster.isolate(slow);
    write(leader);
    cluster.holdStateMachine(slow);
    cluster.heal();
    cluster.elapse(Duration.ofSeconds(90)); // longer than the log is kept for a silent member
    long installed = cluster.status(slow).snapshotIndex();
    assertThat(installed).isGreaterThan(cluster.appliedIndex(slow));

    write(leader);
    if (leaderChanges) {
      cluster.transfer(leader, cluster.others(leader, slow).get(0));
      cluster.elapse(Duration.ofSeconds(1));
    }
    write(leader);

    assertThat(cluster.status(slow).snapshotIndex()).isEqualTo(installed);
    cluster.releaseStateMachine(slow);
    cluster.awaitConverged();
  }

  private void write(String at) {
    for (int i = 0; i < 100; i++) {
      cluster.call(at, new byte[200]);
      cluster.elapse(20);
    }
  }
}
