package io.pekkoraft.downing;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.downing.ArbiterPort.Sign;
import io.pekkoraft.downing.DowningWorld.Node;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.Member;
import io.pekkoraft.log.NodeId;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests that a running node is not expelled if a group would lose its majority without it. The
 * voters are a, b and c.
 */
@Tag("slow")
class NeededNodesTest {
  private final DowningWorld world = DowningWorld.withDefaults();
  private final List<Node> all = world.cluster("a", "b", "c", "d", "e");
  private final Node a = all.get(0);
  private final Node b = all.get(1);
  private final Node c = all.get(2);
  private final Node d = all.get(3);
  private final Node e = all.get(4);

  private void leave(Node node) {
    node.agent.resign(Expulsion.Cause.LEFT);
    world.elapse(300);
  }

  @Test
  void a_needed_voter_that_is_silent_is_not_expelled_as_long_as_its_process_answers() {
    leave(c);
    b.silent = true;
    b.sign = Sign.ANSWERS;
    world.elapse(120_000);
    assertThat(world.expulsions()).containsExactly("c LEFT");
    b.sign = Sign.NONE;
    world.elapse(100);
    assertThat(world.expulsions()).containsExactly("c LEFT", "b SILENT");
  }

  @Test
  void a_downed_voter_is_not_expelled_until_the_third_voter_is_back() {
    leave(c);
    a.agent.onDowned(b.id);
    world.elapse(10_000);
    assertThat(b.runs()).isTrue();
    assertThat(a.agent.mayStart(world.now)).isFalse();
    world.cluster("c");
    world.elapse(2000);
    assertThat(world.expulsions()).containsExactly("c LEFT", "b DOWNED");
  }

  @Test
  void a_pending_expulsion_is_cancelled_if_the_node_becomes_needed() {
    a.cutFrom.add(b.id);
    b.isStopping = true;
    world.elapse(21_000);
    assertThat(b.runs()).isFalse();
    leave(c);
    b.isStopping = false;
    world.elapse(60_000);
    assertThat(world.expulsions()).containsExactly("c LEFT");
    assertThat(b.runs()).isTrue();
  }

  @Test
  void a_group_without_a_member_in_the_leaders_process_is_protected_too() {
    d.groups = DowningWorld.group("d", "e", "gone");
    d.cutFrom.add(e.id);
    world.elapse(60_000);
    assertThat(all).allMatch(Node::runs);
    assertThat(world.arbiter.isStuckAtCut()).isTrue();
  }

  /** Returns one member's view of a group with two full members and a witness. */
  private static Majorities.Group witnessed(
      String one, String other, String witness, @Nullable String leader) {
    Configuration members =
        new Configuration(
            List.of(
                new Member(NodeId.of(one), 1, one),
                new Member(NodeId.of(other), 1, other),
                new Member(NodeId.of(witness), 1, witness, true)));
    return Majorities.Group.of(members, leader == null ? null : NodeId.of(leader));
  }

  private void cutForAMinute(Node one, Node other) {
    one.cutFrom.add(other.id);
    other.cutFrom.add(one.id);
    world.elapse(60_000);
  }

  @Test
  void the_witness_counts_towards_the_majority_although_a_remote_member_knows_no_leader() {
    e.groups = List.of(witnessed("d", "e", "a", "e"));
    d.groups = List.of(witnessed("d", "e", "a", null));
    cutForAMinute(d, e);
    assertThat(world.expulsions()).containsExactly("d CUT");
  }

  @Test
  void the_witness_counts_towards_the_majority_although_a_local_member_knows_no_leader() {
    e.groups = List.of(witnessed("a", "e", "d", "e"));
    a.groups = List.of(witnessed("a", "e", "d", null));
    world.arbitersGroups = List.of(world.arbitersGroups.get(0), a.groups.get(0));
    cutForAMinute(a, e);
    assertThat(world.expulsions()).containsExactly("a CUT");
  }

  @Test
  void a_group_with_a_witness_and_no_leader_keeps_both_full_members() {
    d.groups = List.of(witnessed("d", "e", "away", null));
    e.groups = d.groups;
    cutForAMinute(d, e);
    assertThat(world.expulsions()).isEmpty();
  }

  @Test
  void a_leaderless_group_is_protected_even_if_a_group_with_the_same_members_has_a_leader() {
    d.groups = List.of(witnessed("d", "e", "a", null));
    e.groups = List.of(witnessed("d", "e", "a", "e"), witnessed("d", "e", "a", null));
    cutForAMinute(d, e);
    assertThat(world.expulsions()).isEmpty();
  }

  @Test
  void only_dead_nodes_are_expelled_while_the_groups_are_unknown() {
    world.knowsGroups = false;
    a.agent.onDowned(d.id);
    e.silent = true;
    e.sign = Sign.REFUSES;
    world.elapse(5000);
    assertThat(world.expulsions()).containsExactly("e SILENT");
  }

  @Test
  void a_node_that_leaves_is_expelled_even_if_a_group_needs_it() {
    leave(c);
    leave(b);
    assertThat(world.expulsions()).containsExactly("c LEFT", "b LEFT");
  }
}
