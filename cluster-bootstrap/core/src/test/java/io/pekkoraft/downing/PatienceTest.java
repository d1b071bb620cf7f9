package io.pekkoraft.downing;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.downing.ArbiterPort.Sign;
import io.pekkoraft.downing.DowningMessage.Verdict;
import io.pekkoraft.downing.DowningWorld.Node;
import io.pekkoraft.downing.NodeAgent.State;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/**
 * Tests the times at which nodes pause, stop, terminate and are expelled under the default
 * settings. Each node sends reports to the leader, whose answer, a {@link Verdict}, renews the node
 * lease. Before the leader expels a node, it <em>bars</em> it: the node gets no more leases. A
 * <em>cut</em> is a broken link between two nodes.
 */
class PatienceTest {
  private final DowningWorld world = DowningWorld.withDefaults();
  private final List<Node> all = world.cluster("a", "b", "c", "d", "e");
  private final Node a = all.get(0);
  private final Node d = all.get(3);
  private final Node e = all.get(4);

  private static void cutOff(List<Node> side, List<Node> all) {
    for (Node node : side) {
      node.silent = true;
      all.stream()
          .filter(other -> !side.contains(other))
          .forEach(other -> node.cutFrom.add(other.id));
    }
  }

  @Test
  void a_silent_node_pauses_then_stops_and_is_then_expelled() {
    d.silent = true;
    world.elapse(1200);
    assertThat(d.runs()).isTrue();
    world.elapse(50);
    assertThat(d.agent.state()).isEqualTo(State.PAUSED);
    world.elapse(24_100);
    assertThat(d.stops).isZero();
    world.elapse(100);
    assertThat(d.agent.state()).isEqualTo(State.STOPPED);
    world.elapse(20_100);
    assertThat(world.expulsions()).isEmpty();
    world.elapse(150);
    assertThat(a.downed).containsExactly(d.id);
  }

  @Test
  void losing_the_majority_for_twenty_seconds_stops_no_node() {
    world.hasMajority = false;
    world.elapse(20_000);
    world.elect();
    world.elapse(100);
    assertThat(all).allMatch(node -> node.runs() && node.stops == 0);
  }

  @Test
  void a_long_freeze_of_the_only_node_does_not_stop_its_work() {
    DowningWorld laptop = DowningWorld.withDefaults();
    Node only = laptop.cluster("a").get(0);
    only.isFrozen = true;
    laptop.hasMajority = false;
    laptop.elapse(600_000);
    only.isFrozen = false;
    laptop.elapse(1000);
    laptop.elect();
    laptop.elapse(100);
    assertThat(only.runs()).isTrue();
    assertThat(only.stops).isZero();
  }

  @Test
  void a_paused_node_stops_early_if_its_mailboxes_are_full_or_it_is_shutting_down() {
    world.hasMajority = false;
    world.elapse(1300);
    d.isFull = true;
    e.isShuttingDown = true;
    world.elapse(50);
    assertThat(all).filteredOn(node -> node.stops > 0).containsExactly(d);
    world.elapse(2100);
    assertThat(all).filteredOn(node -> node.stops > 0).containsExactly(d, e);
  }

  @Test
  void a_crashed_or_replaced_process_is_expelled_within_two_seconds() {
    d.silent = true;
    d.sign = Sign.REFUSES;
    e.silent = true;
    e.sign = Sign.REPLACED;
    world.elapse(1600);
    assertThat(world.expulsions()).isEmpty();
    world.elapse(50);
    assertThat(world.expulsions()).containsExactly("d SILENT", "e SILENT");
  }

  @Test
  void refused_connections_do_not_expel_a_node_that_still_reports() {
    d.sign = Sign.REFUSES;
    world.elapse(60_000);
    assertThat(all).allMatch(Node::runs);
  }

  @Test
  void refused_connections_do_not_expel_most_nodes_at_once() {
    for (Node node : all.subList(2, 5)) {
      node.silent = true;
      node.sign = Sign.REFUSES;
    }
    world.elapse(45_000);
    assertThat(world.expulsions()).isEmpty();
  }

  @Test
  void a_cluster_that_restarts_at_new_addresses_gets_leases_after_eleven_seconds() {
    all.forEach(node -> node.silent = true);
    world.elect();
    List<Node> restarted = world.cluster("x", "y");
    world.elapse(10_900);
    assertThat(world.expulsions()).isEmpty();
    world.elapse(500);
    assertThat(restarted).allMatch(Node::runs);
  }

  @Test
  void the_smaller_side_of_a_partition_terminates_once_its_work_has_stopped() {
    cutOff(List.of(d, e), all);
    e.isStopping = true;
    world.elapse(25_300);
    assertThat(d.downed).isEmpty();
    world.elapse(200);
    assertThat(d.downed).containsExactly(d.id);
    assertThat(e.downed).isEmpty();
  }

  @Test
  void in_an_even_split_without_leases_the_side_with_the_lowest_address_survives() {
    DowningWorld even = DowningWorld.withDefaults();
    List<Node> nodes = even.cluster("w", "x", "y", "z");
    cutOff(nodes.subList(0, 2), nodes);
    cutOff(nodes.subList(2, 4), nodes);
    even.elapse(60_000);
    assertThat(nodes)
        .extracting(node -> node.agent.state())
        .containsExactly(State.STOPPED, State.STOPPED, State.ENDED, State.ENDED);
  }

  @Test
  void a_barred_node_begins_to_stop_at_once_and_is_expelled_when_it_has_stopped() {
    d.cutFrom.add(e.id);
    e.isStopping = true;
    world.elapse(20_200);
    assertThat(e.stops).isEqualTo(1);
    world.elapse(4000);
    assertThat(world.expulsions()).isEmpty();
    e.isStopping = false;
    world.elapse(100);
    assertThat(world.expulsions()).containsExactly("e CUT");
  }

  @Test
  void a_leaving_node_gives_up_its_lease_only_when_its_work_has_stopped() {
    e.isStopping = true;
    e.agent.resign(Expulsion.Cause.LEFT);
    world.elapse(4000);
    assertThat(world.expulsions()).isEmpty();
    e.isStopping = false;
    world.elapse(250);
    assertThat(world.expulsions()).containsExactly("e LEFT");
  }

  @Test
  void a_quarantined_node_does_not_terminate_if_it_can_still_get_a_lease() {
    Node b = all.get(1);
    Set<String> voters = Set.of("a", "b", "c");
    List.of(a, b).forEach(by -> d.agent.onQuarantinedBy(by.id));
    List.of(a, d).forEach(by -> e.agent.onQuarantinedBy(by.id));
    world.hasMajority = false;
    world.elapse(2000);
    d.agent.endIfShutOut(voters, address -> false); // Node d has paused, but not yet stopped.
    world.elapse(60_000);
    d.agent.endIfShutOut(voters, "b"::equals);
    e.agent.endIfShutOut(voters, address -> false);

    world.elect();
    world.elapse(200);
    assertThat(all).allMatch(Node::runs);
  }

  @Test
  void a_late_verdict_does_not_undo_a_newer_one() {
    long before = world.now;
    world.elapse(100);
    d.agent.onVerdict(
        new Verdict(d.id, 1, before, 0, "barred", List.of(), true, false, List.of(), List.of()),
        world.now);
    assertThat(d.stops).isZero();
  }

  @Test
  void gaps_in_the_reports_do_not_reset_the_timer_of_a_cut() {
    d.cutFrom.add(e.id);
    for (int i = 0; i < 7; i++) {
      world.elapse(3000);
      Node quiet = i % 2 == 0 ? d : e;
      quiet.silent = true;
      world.elapse(800);
      quiet.silent = false;
    }
    world.elapse(2000);
    assertThat(world.expulsions()).containsExactly("e CUT");
  }
}
