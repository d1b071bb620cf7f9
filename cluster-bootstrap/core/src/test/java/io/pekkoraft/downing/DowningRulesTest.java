package io.pekkoraft.downing;

import static io.pekkoraft.downing.DowningWorld.MILLI_IN_NANOS;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.coordination.Grants;
import io.pekkoraft.coordination.GrantsSettings;
import io.pekkoraft.downing.DowningWorld.Node;
import io.pekkoraft.downing.NodeAgent.State;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/**
 * Tests the conditions under which nodes pause, stop and are expelled. The tests use the short
 * timeouts of {@link DowningWorld}. The {@link Arbiter} runs at the leader and answers each node's
 * reports with a lease. It <em>serves</em> (gives leases to) only one Cluster, and calls the nodes
 * of any other Cluster <em>foreign</em>. A <em>cut</em> is a broken link between two nodes.
 */
class DowningRulesTest {
  private final DowningWorld world = new DowningWorld();
  private final List<Node> all = world.cluster("a", "b", "c", "d", "e");
  private final Node a = all.get(0);
  private final Node b = all.get(1);
  private final Node c = all.get(2);
  private final Node d = all.get(3);
  private final Node e = all.get(4);

  @Test
  void a_silent_node_stops_and_is_then_expelled() {
    d.silent = true;
    world.elapse(1550);
    assertThat(d.stops).isEqualTo(1);
    assertThat(world.expulsions()).isEmpty();
    world.elapse(150);
    assertThat(a.downed).containsExactly(d.id);
    assertThat(d.downed).isEmpty();

    d.silent = false;
    world.elapse(50);
    assertThat(d.downed).containsExactly(d.id);
    assertThat(d.runs()).isFalse();
  }

  @Test
  void a_pause_of_one_second_stops_no_node() {
    d.silent = true;
    world.elapse(1000);
    d.silent = false;
    world.elapse(5000);
    assertThat(all).allMatch(node -> node.runs() && node.stops == 0);
  }

  @Test
  void a_node_lease_ends_with_the_leaders_lease() {
    world.hasMajority = false;
    world.elapse(1250);
    assertThat(all).noneMatch(Node::runs);
  }

  @Test
  void a_new_leader_expels_a_dead_node_without_waiting_again_for_the_nodes_lease_to_end() {
    a.silent = true;
    world.hasMajority = false;
    world.elapse(600);
    world.elect();
    world.elapse(1200);
    assertThat(world.expulsions()).containsExactly("a SILENT");
  }

  @Test
  void after_a_lost_majority_nodes_have_time_to_reconnect() {
    world.hasMajority = false;
    world.elapse(60_000);
    assertThat(all).allMatch(node -> node.stops == 1);
    d.silent = true;
    e.silent = true;
    world.elect();
    world.elapse(9000);
    d.silent = false;
    world.elapse(3000);
    assertThat(world.expulsions()).containsExactly("e SILENT");
    assertThat(d.runs()).isTrue();
  }

  @Test
  void a_report_from_before_the_outage_does_not_shorten_the_time_to_reconnect() {
    DowningMessage.Report delayed = Objects.requireNonNull(d.agent.report(world.now));
    world.hasMajority = false;
    world.elapse(60_000);
    d.silent = true;
    e.silent = true;
    world.elect();
    world.arbiter.onReport(delayed, world.leadership, world.now);
    world.elapse(9000);
    assertThat(world.expulsions()).isEmpty();
  }

  @Test
  void a_second_cluster_is_served_only_when_the_first_is_gone() {
    List<Node> second = world.cluster("x", "y");
    world.elapse(9000);
    assertThat(second).noneMatch(Node::runs);
    all.forEach(node -> node.silent = true);
    world.elapse(2000);
    assertThat(second).allMatch(Node::runs);
  }

  @Test
  void nodes_outside_the_served_cluster_are_expelled_unless_a_group_needs_them() {
    DowningWorld split = new DowningWorld();
    split.cluster("a");
    split.cluster("b", "c", "x");
    split.elapse(30_000);
    assertThat(split.expulsions()).containsExactly("b FOREIGN", "x FOREIGN");
  }

  @Test
  void the_served_cluster_announces_the_expulsion_of_a_foreign_node() {
    Node foreign = world.cluster("x").get(0);
    world.elapse(12_000);
    assertThat(world.expulsions()).containsExactly("x FOREIGN");
    assertThat(world.arbiter.takeExpulsions())
        .containsExactly(new Expulsion(foreign.id, Expulsion.Cause.FOREIGN));

    world.cluster("y").get(0).agent.resign(Expulsion.Cause.LEFT);
    world.elapse(1000);
    assertThat(world.arbiter.takeExpulsions()).as("only the new expulsion is announced").hasSize(1);
  }

  @Test
  void a_cut_that_heals_in_time_expels_no_node() {
    for (int i = 0; i < 2; i++) {
      d.cutFrom.add(e.id);
      world.elapse(9500);
      d.cutFrom.clear();
      world.elapse(2000);
    }
    assertThat(all).allMatch(Node::runs);
  }

  @Test
  void a_lasting_cut_expels_the_node_that_the_others_cannot_reach() {
    d.cutFrom.add(b.id);
    world.elapse(1000);
    e.cutFrom.add(b.id);
    world.elapse(30_000);
    assertThat(world.expulsions()).containsExactly("b CUT");
  }

  @Test
  void a_cut_never_costs_a_group_its_majority() {
    c.silent = true;
    a.cutFrom.add(b.id);
    world.elapse(30_000);
    assertThat(world.expulsions()).containsExactly("c SILENT");
    assertThat(world.arbiter.isStuckAtCut()).isTrue();
  }

  @Test
  void a_node_whose_raft_member_has_failed_does_not_count_towards_the_majority() {
    c.hasFailedMember = true;
    a.cutFrom.add(b.id);
    world.elapse(30_000);
    assertThat(world.expulsions()).isEmpty();
    assertThat(world.arbiter.describeCut()).isEqualTo("a cannot reach b");

    c.hasFailedMember = false;
    world.elapse(11_000);
    assertThat(world.expulsions()).containsExactly("b CUT");
    assertThat(world.arbiter.describeCut()).isEmpty();
  }

  @Test
  void a_node_that_runs_no_work_terminates_when_most_voters_have_quarantined_it() {
    Node waiting = world.cluster("x").get(0);
    List.of(a, b, c).forEach(node -> waiting.agent.onMember(node.id));
    d.silent = true;
    world.elapse(2000);
    for (Node node : List.of(d, waiting)) {
      node.agent.onQuarantinedBy(a.id);
      node.agent.onQuarantinedBy(b.id);
      node.agent.endIfShutOut(Set.of("a", "b", "c", "gone", "moved"), address -> false);
      assertThat(node.agent.state()).isEqualTo(State.ENDED);
      assertThat(node.downed).containsExactly(node.id);
    }
  }

  @Test
  void a_cluster_member_that_died_before_its_first_report_is_expelled() {
    ClusterNode dead = new ClusterNode("x", 99);
    a.agent.onMember(dead);
    a.cutFrom.add(dead);
    world.elapse(11_000);
    assertThat(a.downed).containsExactly(dead);
  }

  @Test
  void an_expulsion_does_not_down_a_new_node_at_the_same_address() {
    d.silent = true;
    a.agent.onRemoved(d.id);
    a.agent.onMember(new ClusterNode("d", 99));
    assertThat(a.agent.mayStart(world.now)).isFalse();
    world.elapse(2000);
    assertThat(a.agent.mayStart(world.now)).isTrue();
    assertThat(a.downed).isEmpty();
  }

  @Test
  void only_one_node_is_expelled_when_two_down_each_other() {
    d.agent.onDowned(e.id);
    e.agent.onDowned(d.id);
    world.elapse(5000);
    assertThat(world.expulsions()).containsExactly("e DOWNED");
  }

  @Test
  void a_node_that_leaves_is_expelled_without_a_wait() {
    d.agent.resign(Expulsion.Cause.LEFT);
    world.elapse(200);
    assertThat(world.expulsions()).containsExactly("d LEFT");
  }

  @Test
  void with_another_downing_provider_a_silent_node_is_expelled_only_after_it_is_downed() {
    DowningWorld switching = new DowningWorld();
    switching.logDecides = false;
    List<Node> nodes = switching.cluster("a", "b", "c");
    nodes.get(2).silent = true;
    switching.elapse(30_000);
    assertThat(switching.expulsions()).isEmpty();
    nodes.get(0).agent.onDowned(nodes.get(2).id);
    switching.elapse(100);
    assertThat(switching.expulsions()).containsExactly("c DOWNED");
  }

  @Test
  void old_expulsions_are_forgotten_unless_a_report_still_lists_the_node() {
    d.silent = true;
    world.elapse(2000);
    LongStream.range(100, 400).forEach(uid -> a.agent.onRemoved(new ClusterNode("x", uid)));
    world.elapse(12_000);
    assertThat(world.expulsions()).hasSize(Arbiter.KEPT_EXPULSIONS + 1).startsWith("d SILENT");
  }

  @Test
  void the_singleton_coordinator_does_not_change_the_table_entries_of_nodes() {
    d.silent = true;
    Grants grants =
        new Grants(
            new GrantsSettings(
                500 * MILLI_IN_NANOS,
                0.1,
                50 * MILLI_IN_NANOS,
                100 * MILLI_IN_NANOS,
                1_000_000_000),
            world.table::view,
            world.now);
    world.elect();
    grants.leading(world.leadership, 1, world.now);
    for (int i = 0; i < 300; i++) {
      world.elapse(50);
      assertThat(grants.tick(world.now)).isEmpty();
    }
  }
}
