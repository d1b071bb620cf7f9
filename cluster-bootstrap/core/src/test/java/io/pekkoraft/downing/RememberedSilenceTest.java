package io.pekkoraft.downing;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.downing.DowningWorld.Node;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests whether the timers that lead to an expulsion keep running across elections and leader
 * pauses, with the default settings. A <em>cut</em> is a broken link between two nodes.
 */
@Tag("slow")
class RememberedSilenceTest {
  private final DowningWorld world = DowningWorld.withDefaults();

  private static void cut(Node one, Node other) {
    one.cutFrom.add(other.id);
    other.cutFrom.add(one.id);
  }

  private void tenMinutesWithPauses() {
    for (int i = 0; i < 15; i++) {
      world.elapse(40_000);
      world.now += 600 * DowningWorld.MILLI_IN_NANOS;
    }
  }

  private void cutLastFromVoters() {
    List<Node> all = world.cluster("a", "b", "c", "d", "e", "f", "g");
    all.get(6).silent = true;
    all.subList(0, 3).forEach(voter -> cut(voter, all.get(6)));
  }

  @Test
  void a_node_that_is_cut_off_from_the_voters_is_expelled_under_a_stable_leader() {
    cutLastFromVoters();
    world.elapse(46_000);
    assertThat(world.expulsions()).containsExactly("g SILENT");
  }

  @Test
  void a_node_that_is_cut_off_from_the_voters_is_expelled_although_the_leader_pauses() {
    cutLastFromVoters();
    tenMinutesWithPauses();
    assertThat(world.expulsions()).containsExactly("g SILENT");
  }

  @Test
  void a_node_that_gets_no_answers_is_expelled_although_the_leader_pauses() {
    world.cluster("a", "b", "c", "d", "e").get(4).losesVerdicts = true;
    tenMinutesWithPauses();
    assertThat(world.expulsions()).containsExactly("e SILENT");
  }

  @Test
  void nodes_have_time_to_report_after_an_outage_of_a_minute() {
    List<Node> all = world.cluster("a", "b", "c", "d", "e");
    Node b = all.get(1);
    Node c = all.get(2);
    world.hasMajority = false;
    for (Node frozen : List.of(b, c)) {
      frozen.isFrozen = true;
      all.forEach(node -> node.cutFrom.add(frozen.id));
    }
    world.elapse(60_000);
    b.isFrozen = false;
    all.forEach(node -> node.cutFrom.remove(b.id));
    world.elect();
    world.elapse(2000);
    assertThat(world.expulsions()).isEmpty();
  }

  @Test
  void the_timer_of_a_cut_restarts_if_the_link_healed_under_another_leader() {
    List<Node> all = world.cluster("a", "b", "c", "d", "e");
    cut(all.get(3), all.get(4));
    world.elapse(12_000);
    world.hasMajority = false; // Simulates a period in which another member leads.
    world.elapse(500); // The first leader's lease ends.
    all.forEach(node -> node.cutFrom.clear());
    world.elapse(9000);
    cut(all.get(3), all.get(4));
    world.elect();
    world.elapse(12_000);
    assertThat(world.expulsions()).isEmpty();
  }

  @Test
  void a_brief_silence_after_an_election_does_not_expel_a_needed_voter_with_a_broken_link() {
    List<Node> all = world.cluster("x", "y");
    all.forEach(node -> node.groups = DowningWorld.group("x", "y"));
    cut(all.get(0), all.get(1));
    world.elapse(60_000);
    assertThat(all).allMatch(Node::runs);
    all.get(1).silent = true;
    world.elect();
    world.elapse(1700);
    assertThat(world.expulsions()).isEmpty();
  }
}
