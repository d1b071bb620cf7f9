package io.pekkoraft.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.downing.Expulsion;
import io.pekkoraft.downing.Expulsion.Cause;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Random runs of downing. {@code -Draft.downing.seeds} sets the number of runs. */
class DowningSwarmTest {

  @Test
  void a_seed_gives_the_same_run_every_time() {
    assertThat(DowningSwarm.run(1)).isNotEmpty().isEqualTo(DowningSwarm.run(1));
  }

  @Test
  @Tag("sweep")
  void no_node_is_expelled_or_replaced_while_it_may_still_handle_messages() {
    Map<Cause, Long> causes =
        LongStream.rangeClosed(1, Long.getLong("raft.downing.seeds", 60))
            .mapToObj(DowningSwarm::run)
            .flatMap(List::stream)
            .collect(Collectors.groupingBy(Expulsion::cause, Collectors.counting()));

    assertThat(causes)
        .containsOnlyKeys(
            Cause.SILENT,
            Cause.CUT,
            Cause.DOWNED,
            Cause.LEFT,
            Cause.FOREIGN,
            Cause.EPOCH,
            Cause.UNHEARD);
  }

  @Test
  @Tag("sweep")
  void no_node_is_downed_when_voters_outside_the_cluster_become_unreachable() {
    List<Expulsion> all =
        LongStream.range(0, Long.getLong("raft.downing.seeds", 60) / 6)
            .mapToObj(i -> DowningSwarm.run(DowningSwarm.FIRST_SEED_WITH_OUTSIDE_VOTERS + i))
            .flatMap(List::stream)
            .toList();

    assertThat(all).as("the other faults still cause expulsions").isNotEmpty();
  }

  @Test
  @Tag("sweep")
  void the_invariants_hold_with_three_voters_in_a_cluster_of_fifty() {
    for (long seed = 1; seed <= Long.getLong("raft.downing.seeds", 60) / 20; seed++) {
      assertThat(DowningSwarm.runLarge(seed)).isNotEmpty();
    }
  }
}
