package io.pekkoraft.downing;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.downing.DowningWorld.Node;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The voters a, b and c restart into a second Cluster, while nodes without a member run on. */
class SecondClustersTest {
  private final DowningWorld world = DowningWorld.withDefaults();

  @Test
  void a_smaller_cluster_without_voters_yields_to_that_of_the_voters() {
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
  void a_survivor_that_misses_the_decision_has_stopped_before_the_others_start() {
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
  void a_cluster_that_is_not_smaller_keeps_working_and_the_voters_wait() {
    List<Node> survivors = world.cluster("s", "t", "u", "v");
    List<Node> second = world.cluster("a", "b", "c", "x");
    world.elapse(30_000);
    assertThat(world.expulsions()).containsExactly("x FOREIGN");

    survivors.forEach(node -> node.agent.resign(Expulsion.Cause.LEFT));
    world.elapse(1000);
    assertThat(second.subList(0, 3)).allMatch(Node::runs);
  }

  @Test
  void voters_in_separate_clusters_do_not_count_together() {
    Node survivor = world.cluster("s").get(0);
    world.cluster("a", "x");
    world.cluster("b");
    world.elapse(30_000);
    assertThat(world.expulsions()).containsExactly("x FOREIGN");
    assertThat(survivor.runs()).isTrue();
  }
}
