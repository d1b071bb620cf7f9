package io.pekkoraft.downing.actor;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.downing.Expulsion;
import io.pekkoraft.downing.NodeAgent.State;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import io.pekkoraft.testkit.fullstack.Flight;
import io.pekkoraft.testkit.fullstack.Machine;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests downing on slow but lossless links, with the real Raft and downing actors and default
 * timeouts.
 */
@ExtendWith(QuietLog.class)
@Tag("slow")
class SlowLinksTest {
  private final ApplicationCluster cluster =
      ApplicationTestKit.of(PekkoRaft::get)
          .config(
              """
              include classpath("pekko-raft-application.conf")
              pekko-raft.downing.mode = grant-only
              """)
          .start();
  private final List<Expulsion> expulsions = new ArrayList<>();
  private String[] cutOff = {};

  @BeforeEach
  void startNodes() {
    StandInClusterNode.startOnAll(cluster, expulsions::add);
    untilAllRun(10);
  }

  @AfterEach
  void assertNoNodeHasStopped() {
    try {
      assertThat(cluster.others(cutOff))
          .allSatisfy(name -> assertThat(status(name).stops()).isZero());
      assertThat(expulsions).isEmpty();
    } finally {
      cluster.close();
    }
  }

  private RaftGroup member(String name) {
    return cluster.on(name, system -> PekkoRaft.get(system).group("coordination").orElseThrow());
  }

  private DowningStatus status(String name) {
    return DowningStatus.of(cluster.system(name));
  }

  private RaftStatus group() {
    return group("a");
  }

  private RaftStatus group(String name) {
    RaftGroup member = member(name);
    var status = cluster.on(name, system -> member.status());
    return cluster.await("its status", Duration.ofSeconds(1), status);
  }

  private String leader() {
    return String.valueOf(group().leader());
  }

  private void untilAllRun(int seconds) {
    cluster.await(
        "all nodes run",
        Duration.ofSeconds(seconds),
        () -> cluster.names().stream().allMatch(name -> status(name).state() == State.RUNNING));
  }

  /**
   * Delays the selected messages. The delay grows in steps that are too small to cause an election.
   */
  private void slowDown(Predicate<Flight> which, int roundTripMillis) {
    for (int millis = 0; millis < roundTripMillis; millis += 100) {
      cluster.network().delay(which, Duration.ofMillis(50));
      cluster.elapse(Duration.ofMillis(200));
    }
  }

  @Test
  void no_node_pauses_while_all_round_trips_take_half_a_second() {
    long term = group().term();
    slowDown(flight -> true, 500);
    cluster.elapse(Duration.ofSeconds(30));
    assertThat(cluster.names()).allSatisfy(name -> assertThat(status(name).pauses()).isZero());
    assertThat(group().term()).isEqualTo(term);
  }

  @ParameterizedTest
  @ValueSource(ints = {700, 1500})
  void a_leader_whose_own_link_is_slow_is_replaced(int roundTripMillis) {
    String slow = leader();
    Machine machine = cluster.machine(slow);
    slowDown(flight -> flight.from() == machine ^ flight.to() == machine, roundTripMillis);
    othersTakeOverFrom(slow);
  }

  @Test
  void a_leader_is_replaced_when_all_links_except_its_own_recover() {
    Set<Machine> recovered = new HashSet<>();
    cluster
        .network()
        .delay(
            flight -> !recovered.containsAll(List.of(flight.from(), flight.to())),
            Duration.ofMillis(600));
    cluster.elapse(Duration.ofSeconds(20));
    String slow = leader();
    assertThat(slow).isIn(cluster.names());

    cluster.names().stream()
        .filter(name -> !name.equals(slow))
        .forEach(name -> recovered.add(cluster.machine(name)));
    othersTakeOverFrom(slow);
  }

  private void othersTakeOverFrom(String slow) {
    cluster.elapse(Duration.ofSeconds(5));
    assertThat(leader()).isNotEqualTo(slow).isIn(cluster.names());

    List<DowningStatus> others =
        cluster.names().stream().filter(name -> !name.equals(slow)).map(this::status).toList();
    for (int i = 0; i < 100; i++) {
      assertThat(others).allMatch(other -> other.state() == State.RUNNING);
      cluster.elapse(Duration.ofMillis(100));
    }
  }

  @Test
  void a_leader_with_a_slow_link_to_one_follower_keeps_leading() {
    long term = group().term();
    String leader = leader();
    String far = cluster.names().get(cluster.names().indexOf(leader) == 0 ? 1 : 0);
    Set<Machine> ends = Set.of(cluster.machine(leader), cluster.machine(far));
    slowDown(flight -> ends.equals(new HashSet<>(List.of(flight.from(), flight.to()))), 1200);
    cluster.elapse(Duration.ofSeconds(10));
    assertThat(group().term()).isEqualTo(term);
  }

  @Test
  void a_network_that_is_slow_everywhere_keeps_its_leader() {
    long term = group().term();
    slowDown(flight -> true, 800);
    cluster.elapse(Duration.ofSeconds(10));
    assertThat(group().term()).isEqualTo(term);
  }

  @Test
  void a_leader_that_was_elected_on_a_slow_network_keeps_leading_until_it_is_cut_off() {
    cluster.network().delay(flight -> true, Duration.ofMillis(600));
    cluster.elapse(Duration.ofSeconds(20));
    assertThat(leader()).isIn(cluster.names());
    long term = group().term();
    String leader = leader();
    cluster.elapse(Duration.ofSeconds(10));
    Machine machine = cluster.machine(leader);
    // The added delay leaves the leader without answers for longer than the election timeout.
    cluster.network().delay(flight -> flight.to() == machine, Duration.ofMillis(700));
    cluster.elapse(Duration.ofSeconds(10));
    assertThat(group().term()).isEqualTo(term);
    assertThat(leader()).isEqualTo(leader);

    assertThat(status(leader).stops()).isZero();
    cutOff = new String[] {leader};
    cluster.isolate(leader);
    cluster.elapse(Duration.ofSeconds(6));
    assertThat(group(leader).role()).isNotEqualTo(RaftStatus.Role.LEADER);
  }

  @ParameterizedTest
  @ValueSource(ints = {700, 2000})
  void nodes_do_not_stop_when_the_network_is_too_slow(int roundTripMillis) {
    slowDown(flight -> true, roundTripMillis);
    cluster.elapse(Duration.ofSeconds(60));

    cluster.network().healAll();
    untilAllRun(5);
  }
}
