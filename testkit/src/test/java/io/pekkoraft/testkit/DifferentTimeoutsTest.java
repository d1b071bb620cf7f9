package io.pekkoraft.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.role.NodeSettings;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/**
 * The election timeout is lowered in a rolling restart, and the leader still has the old timeout.
 */
class DifferentTimeoutsTest {
  private static final NodeSettings OLD =
      Cluster.SETTINGS.with(Duration.ofMillis(50), Duration.ofMillis(2_000));
  private static final NodeSettings LOWERED =
      Cluster.SETTINGS.with(Duration.ofMillis(50), Duration.ofMillis(200));

  private final Cluster cluster = Cluster.of(3, OLD, 1);

  /**
   * The simulator also checks at each step that a leader's lease is never valid while a leader of a
   * later term exists.
   */
  @Test
  void no_successor_is_elected_while_the_lease_of_an_isolated_leader_lasts() {
    String leader = cluster.awaitLeader();
    cluster.simulator().options().giveSettings(member -> LOWERED);
    for (String follower : cluster.others(leader)) {
      cluster.crash(follower);
      cluster.start(follower);
      cluster.elapse(5_000);
    }
    assertThat(cluster.leader()).isEqualTo(leader);

    cluster.isolate(leader);
    Duration isolated = cluster.now();
    cluster.awaitLeaderAmong(cluster.others(leader));

    assertThat(cluster.now().minus(isolated)).isGreaterThan(Duration.ofMillis(1_900));
  }
}
