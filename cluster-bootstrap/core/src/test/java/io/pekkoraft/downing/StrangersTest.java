package io.pekkoraft.downing;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.downing.DowningWorld.Node;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests nodes that join the Cluster and stay reachable, but whose requests for a lease never reach
 * the {@link Arbiter}.
 */
class StrangersTest {
  private final DowningWorld world = DowningWorld.withDefaults();

  private static void join(List<Node> cluster, String... addresses) {
    for (String address : addresses) {
      cluster.forEach(node -> node.agent.onMember(new ClusterNode(address, address.hashCode())));
    }
  }

  @Test
  void nodes_that_never_ask_for_a_lease_are_expelled_and_downed() {
    List<Node> healthy = world.cluster("a", "b", "c");
    join(healthy, "w", "x", "y", "z");
    world.elapse(19_500);
    assertThat(world.expulsions()).isEmpty();
    world.elapse(1000);
    assertThat(world.expulsions())
        .containsExactly("w UNHEARD", "x UNHEARD", "y UNHEARD", "z UNHEARD");
    assertThat(healthy).allMatch(node -> node.runs() && node.downed.size() == 4);
  }

  @Test
  void a_process_with_a_raft_member_is_not_expelled_if_it_starts_slowly() {
    join(world.cluster("a", "b", "d"), "c");
    world.elapse(50_000);
    assertThat(world.expulsions()).isEmpty();
  }

  @Test
  void a_node_with_its_own_coordination_group_does_not_expel_the_cluster_that_it_joins() {
    world.arbitersGroups = DowningWorld.group("a");
    join(world.cluster("a"), "x", "y", "z");
    world.elapse(50_000);
    assertThat(world.expulsions()).isEmpty();
  }

  @Test
  void nodes_need_no_lease_while_another_downing_provider_decides() {
    world.logDecides = false;
    join(world.cluster("a", "b", "c"), "x");
    world.elapse(30_000);
    assertThat(world.expulsions()).isEmpty();
  }

  @Test
  void the_time_without_a_leader_does_not_count_towards_an_expulsion() {
    join(world.cluster("a", "b"), "x");
    world.elapse(10_000);
    world.hasMajority = false;
    world.elapse(15_000);
    world.elect();
    world.elapse(19_000);
    assertThat(world.expulsions()).isEmpty();
    world.elapse(2000);
    assertThat(world.expulsions()).containsExactly("x UNHEARD");
  }
}
