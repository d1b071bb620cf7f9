package io.pekkoraft.downing;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.downing.DowningRun.Change;
import io.pekkoraft.downing.DowningRun.Fault;
import io.pekkoraft.downing.DowningRun.Kind;
import java.util.ArrayList;
import java.util.List;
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

  private static void search(Kind kind, List<Boolean> evidence, int... millis) {
    for (int lasts : millis) {
      for (boolean refuses : evidence) {
        for (int victim : VICTIMS) {
          for (List<Change> changes : changes()) {
            for (boolean isSlow : BOTH) {
              for (boolean isDisorderly : BOTH) {
                DowningRun run =
                    new DowningRun(
                        new Fault(kind, victim, lasts, refuses), changes, isSlow, isDisorderly);
                assertThat(run.violation()).as("%s", run).isNull();
              }
            }
          }
        }
      }
    }
  }

  private static void searchWithoutEvidence(Kind kind, int... millis) {
    search(kind, List.of(false), millis);
  }

  @Test
  void the_invariants_hold_when_a_node_freezes() {
    searchWithoutEvidence(Kind.FREEZE, MILLIS);
  }

  @Test
  void the_invariants_hold_when_a_node_is_cut_off_from_all_others() {
    searchWithoutEvidence(Kind.CUT, MILLIS);
  }

  @Test
  void the_invariants_hold_when_a_node_can_send_but_not_receive() {
    searchWithoutEvidence(Kind.DEAF, 1900, 22_000, 60_000);
  }

  @Test
  void the_invariants_hold_when_the_link_between_two_nodes_breaks() {
    searchWithoutEvidence(Kind.LINK, 22_000, 60_000);
  }

  @Test
  void the_invariants_hold_when_a_node_crashes_and_restarts() {
    search(Kind.CRASH, List.of(true), 6000);
    searchWithoutEvidence(Kind.CRASH, 1000, 80_000);
  }

  @Test
  void the_invariants_hold_when_a_singleton_outlasts_the_shutdown_of_its_node() {
    search(Kind.LEAVE, List.of(true), 6000);
    searchWithoutEvidence(Kind.LEAVE, 27_000);
  }

  @Test
  void the_invariants_hold_when_a_running_node_appears_to_have_crashed() {
    search(Kind.FREEZE, List.of(true), 1000, 1900, 6000);
    search(Kind.CUT, List.of(true), 1000, 1900, 6000);
  }
}
