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
import org.junit.jupiter.api.Test;

/** Nodes whose renewals come late or never, while Pekko's failure detector notices nothing. */
class LateRenewalsTest {
  private final DowningWorld world = new DowningWorld();
  private final Node d = world.cluster("a", "b", "c", "d").get(3);

  @Test
  void a_node_whose_leases_arrive_after_their_end_is_expelled() {
    delayVerdictsForTenMinutes(450);
    assertThat(d.agent.state()).isIn(State.STOPPED, State.ENDED);
    assertThat(world.expulsions()).containsExactly("d SILENT");
  }

  @Test
  void a_node_that_is_heard_but_gets_no_answer_is_expelled() {
    delayVerdictsForTenMinutes(Long.MAX_VALUE);
    assertThat(d.agent.state()).isEqualTo(State.STOPPED);
    assertThat(world.expulsions()).containsExactly("d SILENT");
  }

  @Test
  void a_second_election_after_an_outage_leaves_nodes_their_time_to_reconnect() {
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
  void a_short_cut_from_voters_outside_the_cluster_ends_no_node() {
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

  private void delayVerdictsForTenMinutes(long delayMillis) {
    d.silent = true; // This method carries its messages in place of the world.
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
