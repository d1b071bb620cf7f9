package io.pekkoraft.downing;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.downing.DowningWorld.Node;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests expulsions in a Cluster of 50 nodes, three of which are voters. */
@Tag("slow")
class LargeClusterTest {
  private final DowningWorld world = new DowningWorld();
  private final List<Node> all =
      world.cluster(
          Stream.concat(Stream.of("a", "b", "c"), IntStream.range(3, 50).mapToObj(i -> "n" + i))
              .toArray(String[]::new));

  private void assertOnlyExpelled(List<Node> lost) {
    List<ClusterNode> ids = lost.stream().map(node -> node.id).toList();
    assertThat(all.stream().filter(node -> !lost.contains(node)))
        .allSatisfy(node -> {
          assertThat(node.downed).containsExactlyInAnyOrderElementsOf(ids);
          assertThat(node.runs() && node.stops == 0).isTrue();
        });
  }

  @Test
  void forty_dead_nodes_are_expelled_as_quickly_as_one() {
    List<Node> dead = all.subList(10, 50);
    dead.forEach(node -> node.silent = true);
    world.elapse(1700);
    assertOnlyExpelled(dead);
  }

  @Test
  void a_cut_between_nodes_that_all_reach_the_leader_expels_the_smaller_side() {
    List<Node> smaller = all.subList(3, 23);
    all.subList(23, 50).forEach(node -> smaller.forEach(other -> node.cutFrom.add(other.id)));
    world.elapse(12_000);
    assertOnlyExpelled(smaller);
  }

  @Test
  void a_healthy_cluster_writes_nothing_to_the_log() {
    long index = world.table.view().appliedIndex();
    world.elapse(2000);
    assertThat(world.table.view().appliedIndex()).isEqualTo(index);
    assertOnlyExpelled(List.of());
  }
}
