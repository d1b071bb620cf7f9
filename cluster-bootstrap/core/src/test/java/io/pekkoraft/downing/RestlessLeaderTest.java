package io.pekkoraft.downing;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.downing.DowningWorld.Node;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests that elections and short leader pauses do not prevent an expulsion. For comparison, Pekko's
 * Split Brain Resolver fails over after 45 s despite such pauses.
 */
@Tag("slow")
class RestlessLeaderTest {
  private final DowningWorld world = DowningWorld.withDefaults();
  private final List<Node> all = world.cluster("a", "b", "c", "d", "e");
  private final Node d = all.get(3);
  private final Node e = all.get(4);

  private void machineFails() {
    e.isFrozen = true;
    all.forEach(node -> node.cutFrom.add(e.id));
  }

  private void leaderPauses() {
    world.now += 600 * DowningWorld.MILLI_IN_NANOS;
  }

  @Test
  void a_dead_machine_is_expelled_under_a_stable_leader() {
    machineFails();
    world.elapse(46_000);
    assertThat(world.expulsions()).containsExactly("e SILENT");
  }

  @Test
  void a_dead_machine_is_expelled_although_the_leader_pauses_now_and_then() {
    machineFails();
    for (int i = 0; i < 15; i++) {
      world.elapse(40_000);
      leaderPauses();
    }
    assertThat(world.expulsions()).containsExactly("e SILENT");
  }

  @Test
  void one_election_does_not_double_the_wait_for_a_dead_machine() {
    machineFails();
    world.elapse(40_000);
    world.elect();
    world.elapse(20_000);
    assertThat(world.expulsions()).containsExactly("e SILENT");
  }

  @Test
  void a_broken_link_leads_to_an_expulsion_although_the_leader_pauses_now_and_then() {
    d.cutFrom.add(e.id);
    for (int i = 0; i < 20; i++) {
      world.elapse(15_000);
      leaderPauses();
    }
    assertThat(world.expulsions()).containsExactly("e CUT");
  }
}
