package io.pekkoraft.downing;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.downing.DowningWorld.Node;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests which Cluster survives when the voters a, b and c restart and form a second Cluster, while
 * the nodes without a Raft member keep running in the first one.
 */
class SecondClustersTest {
  private final DowningWorld world = DowningWorld.withDefaults();

  @Test
  void a_cluster_without_voters_is_expelled_if_the_cluster_of_the_voters_is_larger() {
    Node survivor = world.cluster("s").get(0);
    List<Node> second = world.cluster("a", "b", "c", "x");
    world.elapse(19_000);
    assertThat(survivor.runs()).isTrue();
    world.elapse(4000);
    assertThat(world.expulsions()).containsExactly("s FOREIGN");
    assertThat(survivor.downed).containsExactly(survivor.id);
    assertThat(second).allMatch(Node::runs);
  }

  @Test
  void an_old_node_that_misses_its_expulsion_stops_before_the_second_cluster_starts_work() {
    Node survivor = world.cluster("s").get(0);
    List<Node> second = world.cluster("a", "b");
    world.elapse(19_000);
    survivor.losesVerdicts = true;
    world.elapse(24_000);
    assertThat(survivor.stops).isZero();
    assertThat(second).noneMatch(Node::runs);
    world.elapse(3000);
    assertThat(survivor.stops).isOne();
    assertThat(second).allMatch(Node::runs);
  }

  @Test
  void the_voters_get_no_leases_while_the_first_cluster_is_at_least_as_large_as_theirs() {
    List<Node> survivors = world.cluster("s", "t", "u", "v");
    List<Node> second = world.cluster("a", "b", "c", "x");
    world.elapse(30_000);
    assertThat(world.expulsions()).containsExactly("x FOREIGN");

    survivors.forEach(node -> node.agent.resign(Expulsion.Cause.LEFT));
    world.elapse(1000);
    assertThat(second.subList(0, 3)).allMatch(Node::runs);
  }

  @Test
  void voters_in_separate_clusters_do_not_displace_the_first_cluster() {
    Node survivor = world.cluster("s").get(0);
    world.cluster("a", "x");
    world.cluster("b");
    world.elapse(30_000);
    assertThat(world.expulsions()).containsExactly("x FOREIGN");
    assertThat(survivor.runs()).isTrue();
  }
}
