package io.pekkoraft.simulated;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.log.NodeId;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A member that seems merely slow gets extra time before the others start an election. That extra
 * time must not delay the election when the member has really failed.
 */
@ExtendWith(QuietLog.class)
@Tag("slow")
class FailoverTimesTest extends SleepFixture {
  private static final String AFTER = "pekko-raft.sleep.after = ";

  private void assertLeaderWithin(List<String> among, long millis) {
    Duration began = cluster().now();
    cluster().await("a leader", LIMIT, () -> leaderAmong(among) != null);
    assertThat(cluster().now().minus(began).toMillis()).isLessThan(millis);
  }

  @ParameterizedTest
  @ValueSource(strings = {"off", "1 s"})
  void the_election_does_not_wait_for_a_restarted_leader_that_is_still_reading_its_log(
      String after) {
    ApplicationCluster cluster = start(kit(AFTER + after));
    cluster.elapse(Duration.ofSeconds(3));
    String leader = leader();

    cluster.crash(leader);
    cluster.machine(leader).disk().setLatency(Duration.ofSeconds(1), Duration.ofSeconds(1));
    cluster.start(leader);

    assertLeaderWithin(cluster.others(leader), 2000);
  }

  @Test
  void the_election_does_not_wait_for_a_stopped_leader_that_has_sleep_disabled() {
    ApplicationCluster cluster = start(kit(""));
    cluster.crash("a");
    cluster.configure("a", AFTER + "off");
    cluster.start("a");
    cluster.elapse(Duration.ofSeconds(5));
    if (!leader().equals("a")) {
      call(leader(), member -> member.transferLeadership(NodeId.of("a"), LIMIT));
    }
    cluster.elapse(Duration.ofSeconds(3));
    assertThat(leader()).isEqualTo("a");
    assertThat(asleep).doesNotContain("b", "c");

    stopActorOfMember("a");

    assertLeaderWithin(cluster.others("a"), 2000);
  }

  @ParameterizedTest
  @ValueSource(ints = {30, 32, 34})
  void a_leader_is_elected_soon_after_a_voter_with_a_hung_disk_restarts(int hangSeconds) {
    ApplicationCluster cluster = start(kit(AFTER + "off"));
    cluster.elapse(Duration.ofSeconds(1));
    String leader = leader();
    List<String> others = cluster.others(leader);
    String hung = others.get(0);
    cluster.machine(hung).hang(name -> name.startsWith("pekko-raft.persistence."));
    write(leader, ADD, LIMIT);
    cluster.crash(leader);
    cluster.elapse(Duration.ofSeconds(hangSeconds));

    cluster.crash(hung);
    cluster.machine(hung).hangNoMore();
    cluster.start(hung);

    assertLeaderWithin(others, 2500);
  }
}
