package io.pekkoraft.spread;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.log.NodeId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests {@link SpreadRule}, which spreads the leaders of many groups evenly over the processes. A
 * process's share is the number of groups that it would lead if they were spread evenly. Simulated
 * processes apply the rule until none of them proposes to move a leadership. Each process sees only
 * its own groups.
 */
@Tag("sweep")
class SpreadRuleTest {
  private static final int SEEDS = 150;

  private static final class Model {
    final Random random;
    final List<NodeId> nodes = new ArrayList<>();
    final List<List<NodeId>> candidates = new ArrayList<>();
    final List<List<NodeId>> running = new ArrayList<>();
    final List<NodeId> leaders = new ArrayList<>();
    final Map<NodeId, Set<SpreadRule.Target>> guessed = new HashMap<>();
    int moves;

    /** At first, the candidate with the lowest name leads each group. */
    Model(int seed, int processes, int voters, int groups) {
      random = new Random(seed);
      IntStream.range(0, processes).forEach(i -> nodes.add(NodeId.of("n" + i)));
      for (int i = 0; i < groups; i++) {
        Collections.shuffle(nodes, random);
        candidates.add(nodes.stream().limit(voters).sorted().toList());
        running.add(new ArrayList<>(candidates.get(i)));
        leaders.add(candidates.get(i).get(0));
      }
    }

    Optional<SpreadRule.Move> decide(NodeId self) {
      List<SpreadRule.GroupView> seen = new ArrayList<>();
      for (int i = 0; i < leaders.size(); i++) {
        List<NodeId> others = new ArrayList<>(running.get(i));
        if (others.remove(self)) {
          NodeId leader = leaders.get(i);
          seen.add(
              new SpreadRule.GroupView(
                  "" + i, candidates.get(i), leader, leader.equals(self) ? others : List.of()));
        }
      }
      Set<SpreadRule.Target> own = guessed.computeIfAbsent(self, absent -> new HashSet<>());
      Optional<SpreadRule.Move> move = SpreadRule.decide(self, seen, own);
      move.filter(SpreadRule.Move::isGuess).ifPresent(guess -> own.add(guess.target()));
      return move;
    }

    /** In each round all processes decide at once, so none sees the moves of the others. */
    void settle() {
      List<SpreadRule.Move> round;
      do {
        round = nodes.stream().flatMap(node -> decide(node).stream()).toList();
        round.forEach(move -> leaders.set(Integer.parseInt(move.group()), move.target().node()));
        moves += round.size();
        assertThat(moves).as("moves among %s", running).isLessThanOrEqualTo(3 * leaders.size());
      } while (!round.isEmpty());
    }

    List<Integer> counts() {
      return nodes.stream().sorted().map(node -> Collections.frequency(leaders, node)).toList();
    }
  }

  @Test
  void groups_on_the_same_processes_are_balanced_with_the_fewest_moves() {
    for (int seed = 1; seed <= SEEDS; seed++) {
      int processes = 1 + seed % 7;
      Model model = new Model(seed, processes, processes, seed);
      model.settle();
      int most = Collections.max(model.counts());
      assertThat(most - Collections.min(model.counts())).as("seed %s", seed).isLessThan(2);
      assertThat(model.moves).as("seed %s", seed).isEqualTo(seed - most);
    }
  }

  @Test
  void no_process_exceeds_its_share_by_more_than_one_if_groups_are_placed_randomly() {
    int above = 0;
    for (int seed = 1; seed <= SEEDS; seed++) {
      int voters = seed % 4 == 0 ? 5 : 3;
      Model model = new Model(seed, 6 + seed % 11, voters, seed);
      model.settle();
      for (NodeId node : model.nodes) {
        long hosted = model.candidates.stream().filter(set -> set.contains(node)).count();
        long excess = Collections.frequency(model.leaders, node) - (hosted + voters - 1) / voters;
        assertThat(excess).as("seed %s, %s", seed, node).isLessThanOrEqualTo(1);
        above += excess > 0 ? 1 : 0;
      }
    }
    assertThat(above).as("processes above their share, in all seeds").isLessThan(SEEDS / 20);
  }

  @Test
  void the_moves_terminate_even_if_processes_do_not_run_all_their_groups() {
    for (int seed = 1; seed <= SEEDS; seed++) {
      Model model = new Model(seed, 3 + seed % 4, 3, 10 + seed / 2);
      for (int i = 0; i < model.leaders.size(); i++) {
        List<NodeId> running = model.running.get(i);
        if (model.random.nextBoolean()) {
          running.remove(model.random.nextInt(1 + seed % 3));
          model.leaders.set(i, running.get(0));
        }
      }
      model.settle();
      assertThat(model.moves).as("seed %s", seed).isPositive();
    }
  }

  @Test
  void a_move_that_is_only_a_guess_is_not_repeated_for_the_same_target() {
    NodeId a = NodeId.of("a");
    List<SpreadRule.GroupView> groups =
        Stream.of("b", "c")
            .map(NodeId::of)
            .map(other ->
                new SpreadRule.GroupView("with " + other, List.of(a, other), a, List.of(other)))
            .toList();
    Set<SpreadRule.Target> guessed = new HashSet<>();
    guessed.add(SpreadRule.decide(a, groups, guessed).orElseThrow().target());
    guessed.add(SpreadRule.decide(a, groups, guessed).orElseThrow().target());
    assertThat(SpreadRule.decide(a, groups, guessed)).isEmpty();
  }

  @Test
  void an_imbalance_of_one_group_causes_no_move_while_a_process_is_down() {
    Model model = new Model(1, 3, 3, 9);
    model.running.forEach(running -> running.remove(2));
    model.settle();
    assertThat(model.counts()).containsExactly(5, 4, 0);
    assertThat(model.moves).isEqualTo(4);
  }
}
