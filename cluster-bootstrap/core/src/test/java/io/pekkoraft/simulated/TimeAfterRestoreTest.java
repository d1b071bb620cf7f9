package io.pekkoraft.simulated;

import static java.time.temporal.ChronoUnit.MILLIS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.pekkoraft.replicated.ReplicatedRef;
import io.pekkoraft.simulated.AlarmProcesses.Attempt;
import io.pekkoraft.simulated.Alarms.After;
import io.pekkoraft.simulated.Alarms.At;
import io.pekkoraft.simulated.Alarms.Now;
import io.pekkoraft.simulated.Alarms.Ring;
import io.pekkoraft.simulated.Alarms.Send;
import io.pekkoraft.simulated.Alarms.Stamp;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the time, tokens, timers and effects of a replicated state that is restored on node a. */
@ExtendWith(QuietLog.class)
@Tag("slow")
final class TimeAfterRestoreTest {
  @AutoClose private final AlarmProcesses alarms = new AlarmProcesses();
  private final ApplicationCluster cluster = alarms.cluster;
  private long lostToken;

  @BeforeEach
  void restore(@TempDir Path files) {
    alarms.mailFails = true;
    alarms.ask("a", new At("tomorrow", alarms.now().plus(Duration.ofDays(1))));
    alarms.ask("a", new After("soon", Duration.ofSeconds(20)));
    alarms.ask("a", new Send("pending", 1));
    Backup backup = new Backup(cluster, "a", alarms.on("a", ReplicatedRef::member), files);
    cluster.elapse(Duration.ofSeconds(1));
    lostToken = alarms.ask("a", new Now()).token();

    cluster.names().forEach(cluster::crash);
    alarms.attempts.clear();
    backup.restoreWithCheckAt("a", "a");
    for (String other : cluster.others("a")) {
      cluster.machine(other).disk().wipe();
      cluster.configure(other, "pekko-raft.node.join = true");
    }
  }

  @ParameterizedTest
  @CsvSource({"a, P365D", "a, -PT2M"})
  void one_wrong_clock_does_not_set_the_time(String wrong, Duration error) {
    cluster.skew(wrong, error);
    cluster.names().forEach(cluster::start);

    assertNothingIsLostOrEarly();
  }

  @Test
  void the_restored_clock_decides_against_a_single_other_one() {
    cluster.skew("b", Duration.ofMinutes(-2));
    cluster.start("a");
    cluster.start("b");
    var unused = alarms.call("a", ReplicatedRef::whenReady);

    assertNothingIsLostOrEarly();
  }

  @Test
  void once_a_node_has_joined_the_wait_goes_on_for_the_third_clock() {
    cluster.skew("a", Duration.ofMinutes(-2));
    cluster.start("a");
    cluster.start("b");
    cluster.await("a leader", AlarmProcesses.LIMIT, this::leads);
    cluster.elapse(Duration.ofSeconds(3));
    cluster.start("c");

    assertNothingIsLostOrEarly();
  }

  @Test
  void a_restart_during_the_wait_for_other_clocks_does_not_end_it() {
    cluster.skew("a", Duration.ofDays(365));
    cluster.start("a");
    cluster.await("a leader", AlarmProcesses.LIMIT, this::leads);
    cluster.elapse(Duration.ofMillis(200));
    cluster.crash("a");
    cluster.names().forEach(cluster::start);

    assertNothingIsLostOrEarly();
  }

  private boolean leads() {
    return alarms.call("a", ref -> ref.member().status()).leader() != null;
  }

  @Test
  void without_other_nodes_the_first_command_is_still_answered_in_time() {
    cluster.start("a");
    assertNothingIsLostOrEarly();

    cluster.crash("a");
    cluster.start("a");
    var unused = alarms.call("a", ReplicatedRef::whenReady);
    Duration ready = cluster.now();
    alarms.ask("a", new Now());
    assertThat(cluster.now().minus(ready)).as("a later start").isLessThan(Duration.ofMillis(500));
  }

  private void assertNothingIsLostOrEarly() {
    Stamp first = alarms.ask("a", new Now());
    assertThat(first.now()).isCloseTo(alarms.now(), within(200, MILLIS));
    assertThat(first.token()).isGreaterThan(lostToken);
    assertThat(alarms.rings("a")).isEmpty();

    cluster.elapse(Duration.ofSeconds(21));
    assertThat(alarms.rings("a")).map(Ring::name).containsExactly("soon");
    assertThat(alarms.attempts).map(Attempt::text).containsOnly("pending");
    assertThat(alarms.ask("a", new Now()).now()).isCloseTo(alarms.now(), within(200, MILLIS));
  }
}
