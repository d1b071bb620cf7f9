package io.pekkoraft.downing;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.downing.DowningWorld.Node;
import io.pekkoraft.downing.NodeAgent.State;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests how downing handles two common events that coincide, such as a frozen process during an
 * outage of the coordination group. The tests use the default settings.
 */
class OrdinaryTroubleTest {
  private final DowningWorld world = DowningWorld.withDefaults();
  private final List<Node> all = world.cluster("a", "b", "c", "d", "e");
  private final Node a = all.get(0);
  private final Node b = all.get(1);
  private final Node c = all.get(2);
  private final Node d = all.get(3);
  private final Node e = all.get(4);

  /**
   * When a node's Cluster extension shuts down, Pekko tells that node that all members are removed.
   */
  @Test
  void a_node_that_shuts_down_slowly_causes_no_other_expulsion() {
    a.isStopping = true;
    a.agent.resign(Expulsion.Cause.LEFT);
    all.forEach(node -> a.agent.onRemoved(node.id));
    world.elapse(100);
    a.isStopping = false;
    world.elapse(3000);
    assertThat(world.expulsions()).containsExactly("a LEFT");
  }

  /**
   * After a freeze, a node's failure detector suspects all other nodes until their next heartbeats
   * arrive.
   */
  @Test
  void a_short_freeze_during_an_outage_of_the_group_ends_no_process() {
    world.hasMajority = false;
    world.elapse(30_000);
    c.isFrozen = true;
    world.elapse(6000);
    c.isFrozen = false;
    List.of(a, b, d, e).forEach(other -> c.cutFrom.add(other.id));
    world.elapse(100);
    c.cutFrom.clear();
    assertThat(c.agent.state()).isEqualTo(State.STOPPED);
  }

  @Test
  void two_freezes_in_a_row_are_not_mistaken_for_a_broken_link() {
    for (int millis : List.of(6000, 21_000)) {
      e.isFrozen = true;
      world.elapse(millis);
      e.isFrozen = false;
      List.of(a, b, c, d).forEach(other -> e.cutFrom.add(other.id));
      world.elapse(200);
    }
    e.cutFrom.clear();
    world.elapse(3000);
    assertThat(world.expulsions()).isEmpty();
  }

  @Test
  void a_link_that_only_one_node_finds_broken_is_resolved_as_fast_as_by_the_split_brain_resolver() {
    d.cutFrom.add(e.id);
    world.elapse(41_000);
    assertThat(world.expulsions()).containsExactly("e CUT");
  }
}
