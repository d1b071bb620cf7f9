package io.pekkoraft.downing;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.downing.ArbiterPort.Sign;
import io.pekkoraft.downing.DowningWorld.Node;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests how soon other nodes may take over the singletons and shards of a node that shuts down. If
 * the node is still busy when Pekko removes it, the others wait for the <em>removal margin</em>,
 * which is 20 s with the default settings used here.
 */
class LeavingTest {
  private final DowningWorld world = DowningWorld.withDefaults();
  private final List<Node> all = world.cluster("a", "b", "c", "d");
  private final Node a = all.get(0);
  private final Node d = all.get(3);

  private void leave() {
    d.agent.resign(Expulsion.Cause.LEFT);
    world.elapse(50);
    all.forEach(node -> node.agent.onLeft(d.id, world.now));
  }

  private void assertThatSingletonsStartBetween(int earliestMillis, int latestMillis) {
    world.elapse(earliestMillis);
    assertThat(a.agent.mayStart(world.now))
        .as("singletons may start before the shortest wait is over")
        .isFalse();
    world.elapse(latestMillis - earliestMillis);
    assertThat(a.agent.mayStart(world.now))
        .as("singletons may start after the longest wait")
        .isTrue();
  }

  @Test
  void an_idle_node_is_replaced_at_once() {
    leave();
    assertThatSingletonsStartBetween(0, 250);
  }

  @Test
  void the_successor_of_a_forcibly_stopped_singleton_waits_for_the_removal_margin() {
    d.hasSingletons = true;
    leave();
    d.hasSingletons = false;
    assertThatSingletonsStartBetween(19_900, 20_200);
    assertThat(world.expulsions()).containsExactly("d LEFT");
  }

  @Test
  void the_removal_margin_ends_early_when_the_process_exits() {
    d.hasSingletons = true;
    leave();
    world.elapse(5000);
    d.silent = true;
    d.sign = Sign.REFUSES;
    assertThatSingletonsStartBetween(1500, 1800);
  }

  @Test
  void a_busy_node_is_replaced_within_two_seconds_if_an_operator_downs_it() {
    d.hasSingletons = true;
    all.forEach(node -> node.agent.onDowned(d.id));
    assertThatSingletonsStartBetween(1500, 1800);
  }

  @Test
  void shards_do_not_wait_for_a_busy_singleton() {
    d.hasSingletons = true;
    leave();
    world.elapse(50);
    assertThat(a.agent.mayStartShard(world.now)).isTrue();
  }

  @Test
  void shards_do_not_wait_for_a_busy_singleton_after_a_leader_change() {
    d.hasSingletons = true;
    leave();
    world.elapse(500);
    d.silent = true;
    world.elect();
    world.elapse(500);
    assertThat(a.agent.mayStartShard(world.now)).isTrue();
    assertThat(a.agent.mayStart(world.now)).isFalse();
  }

  @Test
  void new_shards_wait_for_the_overdue_entities_of_a_leaving_node_even_before_its_removal() {
    d.hasEntities = true;
    d.isShuttingDown = true;
    world.elapse(100);
    assertThat(a.agent.mayStartShard(world.now)).isFalse();
    assertThat(a.agent.mayStart(world.now)).isTrue();

    leave();
    d.hasEntities = false;
    world.elapse(19_900);
    assertThat(a.agent.mayStartShard(world.now)).isFalse();
    world.elapse(300);
    assertThat(a.agent.mayStartShard(world.now)).isTrue();
  }

  @Test
  void a_node_with_a_broken_link_is_expelled_only_after_its_last_entity_has_stopped() {
    d.hasEntities = true;
    d.cutFrom.add(a.id);
    a.cutFrom.add(d.id);
    world.elapse(40_000);
    assertThat(d.agent.state()).isEqualTo(NodeAgent.State.STOPPED);
    assertThat(world.expulsions()).isEmpty();

    d.hasEntities = false;
    world.elapse(100);
    assertThat(world.expulsions()).containsExactly("d CUT");
  }
}
