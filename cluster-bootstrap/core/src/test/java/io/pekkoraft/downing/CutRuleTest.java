package io.pekkoraft.downing;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.downing.CutRule.Link;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.Member;
import io.pekkoraft.log.NodeId;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class CutRuleTest {
  private static final List<ClusterNode> NODES =
      IntStream.range(0, 50).mapToObj(i -> new ClusterNode("n" + i, i + 1L)).toList();
  private static final Majorities VOTERS =
      new Majorities(DowningWorld.group("n1", "n2", "n3"), Set.of("n1", "n2", "n3"));

  private static Link link(int from, int to) {
    return new Link(NODES.get(from), NODES.get(to));
  }

  @Test
  void the_rule_prefers_to_keep_voters_and_then_older_nodes() {
    assertThat(CutRule.fewest(NODES, Set.of(), List.of(link(0, 1)), VOTERS))
        .containsExactly(NODES.get(0));
    assertThat(CutRule.fewest(NODES, Set.of(), List.of(link(4, 5)), VOTERS))
        .containsExactly(NODES.get(5));
  }

  @Test
  void the_rule_expels_no_more_nodes_than_an_exhaustive_search_does() {
    SplittableRandom random = new SplittableRandom(1);
    for (int round = 0; round < 200; round++) {
      List<Link> broken =
          random
              .ints(random.nextInt(1, 16), 0, 8)
              .mapToObj(from -> link(from, (from + random.nextInt(1, 8)) % 8))
              .toList();
      int least =
          IntStream.range(0, 256)
              .mapToObj(bits ->
                  IntStream.range(0, 8)
                      .filter(i -> (bits >> i & 1) == 1)
                      .mapToObj(NODES::get)
                      .toList())
              .filter(subset -> isSolution(subset, broken))
              .mapToInt(List::size)
              .min()
              .orElse(0);

      List<ClusterNode> chosen = CutRule.fewest(NODES, Set.of(), broken, VOTERS);

      assertThat(chosen).as("%s", broken).hasSize(least);
      assertThat(isSolution(chosen, broken)).isEqualTo(least > 0);
    }
  }

  @Test
  void when_fifty_nodes_split_the_rule_expels_no_more_nodes_than_the_smaller_side_has() {
    SplittableRandom random = new SplittableRandom(2);
    for (int round = 0; round < 20; round++) {
      List<Link> broken =
          random.ints(220, 0, 26).mapToObj(from -> link(from, random.nextInt(26, 50))).toList();

      List<ClusterNode> chosen = CutRule.fewest(NODES, Set.of(), broken, VOTERS);

      assertThat(isSolution(chosen, broken)).isTrue();
      assertThat(chosen).hasSizeLessThanOrEqualTo(24);
    }
  }

  @Test
  void a_witness_counts_towards_the_majority_only_if_the_leader_is_not_expelled() {
    assertThat(besideWitness(link(1, 2), NodeId.of("n2"))).containsExactly(NODES.get(1));
    assertThat(besideWitness(link(1, 2), NodeId.of("n1"))).containsExactly(NODES.get(2));
    assertThat(besideWitness(link(1, 2), null)).isEmpty();
    assertThat(besideWitness(link(1, 3), null)).containsExactly(NODES.get(3));
  }

  /** Returns the nodes to expel when n3 is a witness. */
  private static List<ClusterNode> besideWitness(Link broken, @Nullable NodeId leader) {
    List<Member> members =
        IntStream.of(1, 2, 3)
            .mapToObj(i -> new Member(NodeId.of("n" + i), 1, "n" + i, i == 3))
            .toList();
    Majorities.Group group = Majorities.Group.of(new Configuration(members), leader);
    return CutRule.fewest(
        NODES, Set.of(), List.of(broken), new Majorities(List.of(group), VOTERS.running()));
  }

  private static boolean isSolution(List<ClusterNode> gone, List<Link> broken) {
    return NODES.subList(1, 4).stream().filter(gone::contains).count() < 2
        && broken.stream().allMatch(link -> gone.contains(link.from()) || gone.contains(link.to()));
  }
}
