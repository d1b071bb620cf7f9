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

/** The waits for slow members must not delay the election after a member that is gone. */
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
  void a_restarted_process_that_still_reads_its_log_is_not_waited_for(String after) {
    ApplicationCluster cluster = start(kit(AFTER + after));
    cluster.elapse(Duration.ofSeconds(3));
    String leader = leader();

    cluster.crash(leader);
    cluster.machine(leader).disk().setLatency(Duration.ofSeconds(1), Duration.ofSeconds(1));
    cluster.start(leader);

    assertLeaderWithin(cluster.others(leader), 2000);
  }

  @Test
  void a_leader_that_has_sleep_off_is_not_waited_for_when_it_stops() {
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
  void a_voter_that_is_restarted_after_its_disk_hung_is_asked_soon(int hangSeconds) {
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
