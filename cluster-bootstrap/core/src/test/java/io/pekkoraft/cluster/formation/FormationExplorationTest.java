package io.pekkoraft.cluster.formation;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.cluster.formation.FormationWorld.Rules;
import io.pekkoraft.cluster.formation.FormationWorld.Wipes;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Explores all states that are reachable while one to three founders form a group and two more
 * members join it. The tests run with and without the setting {@code node.join}. With that setting,
 * the founders form a group only after an operator has run {@code raft init}.
 */
class FormationExplorationTest {
  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void founders_with_join_form_no_group_before_init_and_at_most_one_after_it(int founders) {
    assertThat(
            find(new Rules(founders, true, Wipes.ONE_BY_ONE, false), this::hasMoreGroupsThanInits))
        .isEmpty();
  }

  @Test
  @Tag("sweep")
  void founders_without_join_form_no_second_group_while_a_member_of_the_first_reaches_them() {
    assertThat(find(new Rules(2, false, Wipes.ONE_BY_ONE, true), this::runsTwoGroups)).isEmpty();
  }

  /**
   * In the run without {@code join}, the test lets the founders lose their disks only all at once,
   * because separate losses would give too many states to explore.
   */
  @Test
  @Tag("sweep")
  void three_founders_form_no_second_group_with_or_without_join() {
    assertThat(find(new Rules(3, true, Wipes.ONE_BY_ONE, false), this::hasMoreGroupsThanInits))
        .isEmpty();
    assertThat(find(new Rules(3, false, Wipes.TOGETHER, true), this::runsTwoGroups)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"1, true", "2, true", "3, true", "1, false", "2, false", "3, false"})
  void all_nodes_end_up_in_one_group_if_no_disk_is_lost(int founders, boolean joins) {
    Rules rules = new Rules(founders, joins, Wipes.NONE, true);
    Predicate<FormationWorld> isComplete =
        world ->
            world.runningGroups().size() == 1
                && world.nodes().stream().allMatch(node -> node.runs() != null);

    assertThat(find(rules, world -> world.next().isEmpty() && !isComplete.test(world))).isEmpty();
    assertThat(find(rules, isComplete)).isNotEmpty();
  }

  /** The manual documents these two limitations of forming a group without {@code join}. */
  @Test
  @Tag("sweep")
  void without_join_a_sole_founder_and_founders_that_are_cut_off_can_form_a_second_group() {
    assertThat(find(new Rules(1, false, Wipes.ONE_BY_ONE, true), this::runsTwoGroups)).isNotEmpty();
    assertThat(find(new Rules(2, false, Wipes.ONE_BY_ONE, false), this::runsTwoGroups))
        .isNotEmpty();
  }

  /** Returns the shortest path to a matching state, one line per step; empty if there is none. */
  private static String find(Rules rules, Predicate<FormationWorld> wanted) {
    FormationWorld first = FormationWorld.empty(rules);
    Map<FormationWorld, FormationWorld> reachedFrom = new HashMap<>(Map.of(first, first));
    Deque<FormationWorld> open = new ArrayDeque<>(List.of(first));
    while (!open.isEmpty()) {
      FormationWorld world = open.remove();
      if (wanted.test(world)) {
        Deque<String> way = new ArrayDeque<>();
        for (; !world.equals(first); world = Objects.requireNonNull(reachedFrom.get(world))) {
          way.push(world.toString());
        }
        return first + "\n" + String.join("\n", way);
      }
      for (FormationWorld next : world.next()) {
        if (reachedFrom.putIfAbsent(next, world) == null) {
          open.add(next);
        }
      }
    }
    return "";
  }

  private boolean hasMoreGroupsThanInits(FormationWorld world) {
    return world.everFormed().size() > (world.permission() == null ? 0 : 1);
  }

  private boolean runsTwoGroups(FormationWorld world) {
    return world.runningGroups().size() > 1;
  }
}
