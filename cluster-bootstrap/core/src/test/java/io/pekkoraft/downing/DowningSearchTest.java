package io.pekkoraft.downing;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.downing.DowningRun.Change;
import io.pekkoraft.downing.DowningRun.Fault;
import io.pekkoraft.downing.DowningRun.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Checks the downing invariants, which {@link DowningRun} defines, in every combination of these
 * choices: the fault, its victim, up to two leader changes, a slow or a fast clock at the victim,
 * and message delivery with or without late duplicates.
 */
@Tag("sweep")
class DowningSearchTest {
  /**
   * The nodes that can suffer the fault: the first leader, the next leader, and the node without a
   * Raft member.
   */
  private static final List<Integer> VICTIMS = List.of(0, 1, 3);

  private static final List<Boolean> BOTH = List.of(false, true);

  /**
   * Fault durations just below and above the times at which a node pauses, stops and is expelled.
   */
  private static final int[] MILLIS = {1000, 1900, 22_000, 30_000, 40_000, 60_000};

  /**
   * Returns the schedules of leader changes. A change happens at the start of the fault, just
   * before the leader may expel a crashed node, or just before a paused node stops its work.
   */
  private static List<List<Change>> changes() {
    List<List<Change>> all = new ArrayList<>(List.of(List.of()));
    for (boolean first : BOTH) {
      IntStream.of(0, 1400, 22_000).forEach(at -> all.add(List.of(new Change(at, first))));
      BOTH.forEach(second -> all.add(List.of(new Change(0, first), new Change(1400, second))));
    }
    return all;
  }

  private static void search(Set<Integer> older, Kind kind, List<Boolean> evidence, int... millis) {
    for (int lasts : millis) {
      for (boolean refuses : evidence) {
        for (int victim : VICTIMS) {
          for (List<Change> changes : changes()) {
            for (boolean isSlow : BOTH) {
              for (boolean isDisorderly : older.isEmpty() ? BOTH : List.of(true)) {
                DowningRun run =
                    new DowningRun(
                        older,
                        new Fault(kind, victim, lasts, refuses),
                        changes,
                        isSlow,
                        isDisorderly);
                assertThat(run.violation()).as("%s", run).isNull();
              }
            }
          }
        }
      }
    }
  }

  private static void searchNew(Kind kind, int... millis) {
    search(Set.of(), kind, List.of(false), millis);
  }

  @Test
  void the_invariants_hold_when_a_node_freezes() {
    searchNew(Kind.FREEZE, MILLIS);
  }

  @Test
  void the_invariants_hold_when_a_node_is_cut_off_from_all_others() {
    searchNew(Kind.CUT, MILLIS);
  }

  @Test
  void the_invariants_hold_when_a_node_can_send_but_not_receive() {
    searchNew(Kind.DEAF, 1900, 22_000, 60_000);
  }

  @Test
  void the_invariants_hold_when_the_link_between_two_nodes_breaks() {
    searchNew(Kind.LINK, 22_000, 60_000);
  }

  @Test
  void the_invariants_hold_when_a_node_crashes_and_restarts() {
    search(Set.of(), Kind.CRASH, List.of(true), 6000);
    searchNew(Kind.CRASH, 1000, 80_000);
  }

  @Test
  void the_invariants_hold_when_a_singleton_outlasts_the_shutdown_of_its_node() {
    search(Set.of(), Kind.LEAVE, List.of(true), 6000);
    searchNew(Kind.LEAVE, 27_000);
    for (int older : VICTIMS) {
      search(Set.of(older), Kind.LEAVE, List.of(true), 6000);
    }
  }

  @Test
  void the_invariants_hold_when_a_running_node_appears_to_have_crashed() {
    search(Set.of(), Kind.FREEZE, List.of(true), 1000, 1900, 6000);
    search(Set.of(), Kind.CUT, List.of(true), 1000, 1900, 6000);
  }

  @Test
  void the_invariants_hold_in_every_mix_of_old_and_new_releases() {
    for (int bits = 1; bits < 16; bits++) {
      int chosen = bits;
      Set<Integer> older =
          Set.copyOf(IntStream.range(0, 4).filter(i -> (chosen >> i & 1) != 0).boxed().toList());
      search(older, Kind.CUT, List.of(false), 4000);
      search(older, Kind.FREEZE, List.of(false), 4000);
    }
  }
}
