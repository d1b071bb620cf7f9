package io.pekkoraft.downing;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.downing.DowningMessage.Report;
import io.pekkoraft.downing.DowningMessage.Verdict;
import io.pekkoraft.downing.DowningWorld.Node;
import io.pekkoraft.downing.NodeAgent.State;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests nodes whose lease renewals arrive late or never, although Pekko's failure detector
 * considers these nodes reachable. A node sends a {@link Report} to the leader, whose answer, a
 * {@link Verdict}, renews the lease.
 */
@Tag("slow")
class LateRenewalsTest {
  private final DowningWorld world = new DowningWorld();
  private final List<Node> all = world.cluster("a", "b", "c", "d", "e");
  private final Node d = all.get(3);

  @Test
  void a_node_whose_leases_arrive_within_a_second_keeps_running() {
    delayVerdictsForTenMinutes(1000);
    assertThat(d.runs()).isTrue();
    assertThat(d.stops).isZero();
  }

  @Test
  void a_node_is_expelled_if_its_leases_expire_before_they_arrive() {
    delayVerdictsForTenMinutes(1250);
    assertThat(d.agent.state()).isIn(State.STOPPED, State.ENDED);
    assertThat(world.expulsions()).containsExactly("d SILENT");
  }

  @Test
  void a_node_is_expelled_if_its_reports_arrive_but_the_answers_are_lost() {
    delayVerdictsForTenMinutes(Long.MAX_VALUE);
    assertThat(d.agent.state()).isEqualTo(State.STOPPED);
    assertThat(world.expulsions()).containsExactly("d SILENT");
  }

  @Test
  void a_second_election_after_an_outage_does_not_shorten_the_time_to_reconnect() {
    world.hasMajority = false;
    world.elapse(60_000);
    d.silent = true;
    world.elect();
    world.elapse(500);
    world.elect();
    world.elapse(1500);
    assertThat(world.expulsions()).isEmpty();
  }

  @Test
  void no_node_terminates_when_the_cluster_briefly_loses_contact_with_voters_outside_it() {
    DowningWorld apart = new DowningWorld();
    List<Node> nodes = apart.cluster("x", "y", "z");
    apart.elapse(60_000);
    nodes.forEach(node -> node.silent = true);
    apart.elapse(2000);
    for (Node node : nodes) {
      node.silent = false;
      apart.elapse(200);
    }
    assertThat(nodes).extracting(node -> node.agent.state()).containsOnly(State.RUNNING);
  }

  @Test
  void after_the_leader_was_isolated_only_a_node_that_stays_silent_is_expelled() {
    all.forEach(node -> node.silent = true);
    world.elapse(30_000);
    world.elect();
    world.elapse(30_000);
    all.forEach(node -> node.silent = node == d);
    world.elapse(11_000);
    assertThat(world.expulsions()).isEmpty();
    world.elapse(300);
    assertThat(world.expulsions()).containsExactly("d SILENT");
  }

  @Test
  void an_outage_that_is_long_over_does_not_slow_a_failover() {
    world.hasMajority = false;
    world.elapse(60_000);
    world.elect();
    world.elapse(11_000);
    d.silent = true;
    world.elect();
    world.elapse(1700);
    assertThat(world.expulsions()).containsExactly("d SILENT");
  }

  @Test
  void a_node_is_not_expelled_if_its_renewals_resume_in_time() {
    for (int i = 0; i < 2; i++) {
      d.losesVerdicts = true;
      world.elapse(10_500);
      d.losesVerdicts = false;
      world.elapse(3000);
    }
    assertThat(all).allMatch(Node::runs);
  }

  @ParameterizedTest
  @CsvSource({"8000, false", "8000, true", "40000, false", "40000, true"})
  void a_node_that_gets_a_lease_only_now_and_then_is_expelled(int gapMillis, boolean losesReports) {
    assertThat(expulsionsWithRareLeases(1, gapMillis, losesReports)).containsExactly("d SILENT");
  }

  @Test
  void a_node_with_frequent_short_pauses_is_not_expelled() {
    assertThat(expulsionsWithRareLeases(1, 3000, true)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"8000, true, 200", "20000, false, 10000"})
  void repeated_freezes_and_outages_with_a_full_recovery_expel_no_node(
      int faultMillis, boolean freezes, int recoveryMillis) {
    DowningWorld troubled = DowningWorld.withDefaults();
    Node victim = troubled.cluster("a", "b", "c", "d").get(3);
    for (int passed = 0; passed < 120_000; passed += faultMillis + recoveryMillis) {
      victim.isFrozen = freezes;
      victim.losesVerdicts = true;
      troubled.elapse(faultMillis);
      victim.isFrozen = false;
      victim.losesVerdicts = false;
      troubled.elapse(recoveryMillis);
    }
    assertThat(victim.runs()).isTrue();
    assertThat(victim.stops).isZero();
  }

  @Test
  void no_node_is_expelled_if_half_of_the_nodes_get_a_lease_only_now_and_then() {
    assertThat(expulsionsWithRareLeases(2, 8000, false)).isEmpty();
  }

  /**
   * Runs four nodes for three minutes, and returns the expulsions. Each victim gets only one lease
   * every {@code gapMillis}, and no two victims get theirs at the same time.
   */
  private static List<String> expulsionsWithRareLeases(
      int victims, int gapMillis, boolean losesReports) {
    DowningWorld lossy = DowningWorld.withDefaults();
    List<Node> nodes = lossy.cluster("a", "b", "c", "d");
    for (int passed = 0; passed < 180_000; passed += 50) {
      for (int i = 0; i < victims; i++) {
        Node victim = nodes.get(3 - i);
        victim.losesVerdicts = passed % gapMillis != i * gapMillis / victims;
        victim.silent = victim.losesVerdicts && losesReports;
      }
      lossy.elapse(50);
    }
    return lossy.expulsions();
  }

  @Test
  void the_timeout_for_a_first_lease_starts_when_the_node_is_admitted_to_the_cluster() {
    Node joining = world.cluster("x").get(0);
    joining.losesVerdicts = true;
    world.elapse(8000);
    d.agent.onMember(joining.id);
    world.elapse(9500);
    assertThat(world.expulsions()).isEmpty();
    world.elapse(2500);
    assertThat(world.expulsions()).containsExactly("x SILENT");
  }

  @Test
  void no_node_is_expelled_if_most_nodes_receive_no_verdicts() {
    all.subList(2, 5).forEach(node -> node.losesVerdicts = true);
    world.elapse(60_000);
    for (Node node : all) {
      node.losesVerdicts = false;
      world.elapse(2000);
    }
    assertThat(all).allMatch(Node::runs);
  }

  @Test
  void a_stopped_node_is_not_expelled_if_a_group_needs_its_vote() {
    all.subList(1, 3).forEach(node -> node.losesVerdicts = true);
    world.elapse(60_000);
    assertThat(world.expulsions()).containsExactly("b SILENT");
  }

  private void delayVerdictsForTenMinutes(long delayMillis) {
    d.silent = true; // This method delivers the node's messages itself.
    Deque<Verdict> onTheWay = new ArrayDeque<>();
    for (int passed = 0; passed < 600_000; passed += 50) {
      Report report = d.agent.report(world.now);
      if (report == null) {
        return;
      }
      onTheWay.add(
          Objects.requireNonNull(world.arbiter.onReport(report, world.leadership, world.now)));
      if (passed >= delayMillis) {
        d.agent.onVerdict(onTheWay.remove(), world.now);
      }
      world.elapse(50);
    }
  }
}
