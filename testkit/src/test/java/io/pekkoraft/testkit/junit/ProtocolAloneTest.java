package io.pekkoraft.testkit.junit;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.testkit.Cluster;
import java.time.Duration;

/**
 * Tests {@link RaftTest} in a test class that names no state machine and declares no {@code
 * RaftTestKit}.
 */
class ProtocolAloneTest {
  @RaftTest(members = 5, seeds = 2)
  void the_members_run_the_built_in_state_machine(Cluster cluster) {
    assertThat(cluster.members()).hasSize(5);
    String leader = cluster.awaitLeader();
    cluster.commit(leader);
    assertThat(cluster.call(leader, new byte[0])).isNotEmpty();
    cluster.faults(Duration.ofSeconds(2));
    cluster.checkRecovery();
  }
}
