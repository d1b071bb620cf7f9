package io.pekkoraft.downing;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.downing.ArbiterPort.Sign;
import io.pekkoraft.downing.DowningWorld.Node;
import io.pekkoraft.downing.NodeAgent.State;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests node leases on a slow network. Every round trip takes longer than the leader's own lease
 * lasts, but no message is lost.
 */
@Tag("slow")
class SlowNetworkTest {
  private final DowningWorld world = DowningWorld.withDefaults();
  private final List<Node> all = world.cluster("a", "b", "c", "d");
  private final Node d = all.get(3);

  private void slowDown(int roundTripMillis) {
    world.roundTripMillis = roundTripMillis;
    world.elapse(2 * roundTripMillis + 1000);
  }

  @Test
  void nodes_run_without_a_pause_while_a_round_trip_takes_half_a_second() {
    slowDown(500);
    for (int step = 0; step < 1200; step++) {
      world.elapse(50);
      assertThat(all).allMatch(Node::runs);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {650, 2000, 4000})
  void nodes_pause_but_never_stop_with_longer_round_trips(int roundTripMillis) {
    slowDown(roundTripMillis);
    world.elapse(120_000);
    assertThat(all).extracting(node -> node.agent.state()).containsOnly(State.PAUSED);

    slowDown(0);
    assertThat(all).allMatch(node -> node.runs() && node.stops == 0);
  }

  @Test
  void a_low_stop_after_setting_tolerates_round_trips_of_half_a_second() {
    DowningWorld quick = new DowningWorld(5000);
    List<Node> nodes = quick.cluster("a", "b", "c");
    quick.roundTripMillis = 500;
    quick.elapse(10_000);
    assertThat(nodes).allMatch(node -> node.runs() && node.stops == 0);
  }

  @Test
  void a_crashed_node_is_expelled_on_a_slow_network() {
    slowDown(500);
    d.isFrozen = true;
    d.sign = Sign.REFUSES;
    world.elapse(1700);
    assertThat(world.expulsions()).containsExactly("d SILENT");
  }

  @Test
  void a_node_lease_is_shortened_when_the_leaders_lease_has_already_expired() {
    slowDown(500);
    world.hasMajority = false;
    world.elapse(750); // The leader sent its last acknowledged message 1,250 ms ago.
    assertThat(all).noneMatch(Node::runs);
  }

  @Test
  void a_node_that_is_cut_off_on_a_slow_network_stops_before_it_is_expelled() {
    slowDown(2000);
    world.elapse(60_000);
    d.silent = true;
    world.elapse(25_000);
    assertThat(d.agent.state()).isEqualTo(State.STOPPED);
    assertThat(world.expulsions()).isEmpty();
  }

  @Test
  void a_node_that_is_shutting_down_stops_without_waiting_for_the_slow_network() {
    slowDown(2000);
    d.isShuttingDown = true;
    world.elapse(3000);
    assertThat(d.agent.state()).isEqualTo(State.STOPPED);
  }
}
