package io.pekkoraft.downing;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.downing.DowningWorld.Node;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests which nodes are expelled when some nodes can still send but receive nothing. The voters of
 * the coordination group run outside the Cluster.
 */
@Tag("slow")
class OneWayCutTest {
  private DowningWorld world = new DowningWorld();

  @Test
  void a_node_without_a_lease_is_expelled_rather_than_a_younger_running_node() {
    List<Node> nodes = world.cluster("x", "y");
    assertThatSendersSurviveCut(nodes.subList(1, 2), nodes.subList(0, 1));
  }

  @Test
  void nodes_without_leases_are_expelled_rather_than_a_smaller_number_of_running_nodes() {
    List<Node> nodes = world.cluster("v", "w", "x", "y", "z");
    assertThatSendersSurviveCut(nodes.subList(0, 2), nodes.subList(2, 5));
  }

  @Test
  void a_node_that_has_been_paused_for_a_long_time_is_expelled_rather_than_a_running_node() {
    world = new DowningWorld(20_000);
    List<Node> nodes = world.cluster("x", "y");
    assertThatSendersSurviveCut(nodes.subList(1, 2), nodes.subList(0, 1));
  }

  private void assertThatSendersSurviveCut(List<Node> senders, List<Node> receivers) {
    world.elapse(20_000);
    receivers.forEach(node -> node.losesVerdicts = true);
    world.elapse(4000); // Both sides then miss the answers to their heartbeats.
    for (Node sender : senders) {
      for (Node receiver : receivers) {
        sender.cutFrom.add(receiver.id);
        receiver.cutFrom.add(sender.id);
      }
    }
    assertThat(senders).allMatch(Node::runs);
    world.elapse(600_000);
    assertThat(receivers).noneMatch(Node::runs);
    assertThat(senders).as("after the expulsions %s", world.expulsions()).allMatch(Node::runs);
  }
}
