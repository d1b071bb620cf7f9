package io.pekkoraft.rules;

import static io.pekkoraft.state.States.log;
import static io.pekkoraft.state.States.state;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.log.EntrySlice;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.log.SnapshotDescriptor;
import io.pekkoraft.rules.AppendRule.Accept;
import io.pekkoraft.rules.AppendRule.Diverged;
import io.pekkoraft.rules.AppendRule.Refuse;
import io.pekkoraft.rules.AppendRule.Verdict;
import io.pekkoraft.state.NodeState;
import io.pekkoraft.state.RaftEvent;
import io.pekkoraft.state.States;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a follower's handling of appends (Raft 5.3; Figure 2, AppendEntries, steps 2 to 4). */
class AppendRuleTest {
  private static final long[] FIGURE_7_LEADER = {1, 1, 1, 4, 4, 5, 5, 6, 6, 6};

  static List<long[]> figure7() {
    return List.of(
        new long[] {1, 1, 1, 4, 4, 5, 5, 6, 6},
        new long[] {1, 1, 1, 4},
        new long[] {1, 1, 1, 4, 4, 5, 5, 6, 6, 6, 6},
        new long[] {1, 1, 1, 4, 4, 5, 5, 6, 6, 6, 7, 7},
        new long[] {1, 1, 1, 4, 4, 4, 4},
        new long[] {1, 1, 1, 2, 2, 2, 3, 3, 3, 3, 3});
  }

  @ParameterizedTest
  @MethodSource("figure7")
  void the_follower_logs_of_figure_7_converge_to_the_leaders_log(long[] follower) {
    NodeState leader = state(8, append(FIGURE_7_LEADER, 8));
    assertThat(roundTripsUntilEqual(leader, state(8, follower)))
        .isLessThanOrEqualTo(LongStream.of(follower).distinct().count() + 2);
  }

  /**
   * The leader's search for the last matching entry needs one probe per conflicting term, rather
   * than one per entry.
   */
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10})
  void the_search_takes_at_most_one_round_trip_per_conflicting_term_plus_two(long seed) {
    Random random = new Random(seed);
    for (int run = 0; run < 300; run++) {
      int common = random.nextInt(6);
      long[] shared = new long[common];
      Arrays.fill(shared, 1);
      long[] mine = run(random, shared, 2, 2); // even terms
      long[] others = run(random, shared, 3, 2); // odd terms, so the tails never match
      NodeState leader = state(50, append(mine, 50));
      long conflicts = LongStream.of(others).distinct().count();
      assertThat(roundTripsUntilEqual(leader, state(50, others)))
          .as("%s against %s", mine, others)
          .isLessThanOrEqualTo(conflicts + 2);
    }
  }

  private static long[] run(Random random, long[] shared, long firstTerm, int step) {
    long[] terms = shared;
    long term = firstTerm;
    for (int i = random.nextInt(30); i > 0; i--) {
      term += step * (long) random.nextInt(2);
      terms = append(terms, term);
    }
    return terms;
  }

  private static long[] append(long[] terms, long term) {
    long[] longer = Arrays.copyOf(terms, terms.length + 1);
    longer[terms.length] = term;
    return longer;
  }

  /**
   * Runs the search for the last matching entry, with the leader's side modelled on {@code
   * Replication.onAppendReply}.
   */
  private static long roundTripsUntilEqual(NodeState leader, NodeState follower) {
    long previous = leader.log().lastIndex() - 1;
    for (long trips = 1; trips < 1_000; trips++) {
      EntrySlice slice = leader.log().slice(previous, 1_000, 1_000);
      Verdict verdict = AppendRule.decide(follower, slice);
      if (verdict instanceof Accept accept) {
        if (accept.truncateFrom() > 0) {
          follower.apply(new RaftEvent.LogTruncated(accept.truncateFrom()));
        }
        follower.apply(new RaftEvent.EntriesAppended(accept.append()));
        assertThat(follower.log().lastHash()).isEqualTo(leader.log().lastHash());
        return trips;
      }
      Refuse refuse = (Refuse) verdict;
      assertThat(refuse.index()).isLessThan(previous);
      previous =
          Math.min(
              leader.log().lastIndexWithTermAtMost(refuse.term(), refuse.index()), refuse.index());
    }
    throw new AssertionError("the search does not end");
  }

  // --- existing entries

  private static EntrySlice slice(List<LogEntry> log, int previous, int last) {
    NodeState leader = state(99, log.stream().mapToLong(LogEntry::term).toArray());
    return leader.log().slice(previous, last - previous, 1_000);
  }

  @Test
  void entries_that_the_log_already_has_change_nothing() {
    assertThat(AppendRule.decide(state(1, 1, 1, 1), slice(log(1, 1, 1), 0, 2)))
        .isEqualTo(new Accept(0, List.of()));
    assertThat(AppendRule.decide(state(1, 1, 1, 1), slice(log(1, 1, 1), 1, 1)))
        .isEqualTo(new Accept(0, List.of()));
  }

  @Test
  void the_log_is_truncated_from_the_first_conflict() {
    List<LogEntry> leaders = log(1, 1, 3, 3);
    assertThat(AppendRule.decide(state(3, 1, 1, 2, 2, 2), slice(leaders, 0, 4)))
        .isEqualTo(new Accept(3, leaders.subList(2, 4)));
  }

  @Test
  void an_append_that_would_leave_a_gap_is_refused() {
    assertThat(AppendRule.decide(state(1, 1), slice(log(1, 1, 1), 2, 3)))
        .isEqualTo(new Refuse(1, 1));
    assertThat(AppendRule.decide(state(1), slice(log(1, 1, 1), 2, 3))).isEqualTo(new Refuse(0, 0));
  }

  @Test
  void committed_entries_are_never_truncated() {
    NodeState follower = state(3, 1, 1, 2);
    follower.commitTo(3);
    assertThat(AppendRule.decide(follower, slice(log(1, 1, 3), 2, 3))).isInstanceOf(Diverged.class);
    assertThat(AppendRule.decide(follower, slice(log(1, 1, 3, 3), 3, 4)))
        .isInstanceOf(Diverged.class);
  }

  @Test
  void a_different_chain_hash_at_the_same_position_is_a_divergence() {
    NodeState follower = state(3, 1, 2);
    EntrySlice honest = slice(log(1, 2, 2), 2, 3);
    EntrySlice other = new EntrySlice(honest.previous(), 12345, honest.entries());
    assertThat(AppendRule.decide(follower, other)).isInstanceOf(Diverged.class);
  }

  // --- entries around the snapshot's index

  private static NodeState snapshotAt4() {
    NodeState follower = state(2, 1, 1);
    List<LogEntry> log = log(1, 1, 2, 2, 2);
    follower.apply(
        new RaftEvent.SnapshotInstalled(
            new SnapshotDescriptor(
                log.get(3).position(), log.get(3).hash(), States.configuration(3), "f", 1, "h")));
    return follower;
  }

  @Test
  void entries_before_at_and_after_the_snapshot_are_accepted() {
    List<LogEntry> leaders = log(1, 1, 2, 2, 2);
    for (int previous = 0; previous <= 4; previous++) {
      for (int last = previous; last <= 5; last++) {
        assertThat(AppendRule.decide(snapshotAt4(), slice(leaders, previous, last)))
            .as("the entries after index %d, up to %d", previous, last)
            .isEqualTo(new Accept(0, last == 5 ? leaders.subList(4, 5) : List.of()));
      }
    }
  }

  @Test
  void entries_that_contradict_the_snapshot_are_a_divergence() {
    assertThat(AppendRule.decide(snapshotAt4(), slice(log(1, 1, 2, 3), 2, 4)))
        .isInstanceOf(Diverged.class);
    assertThat(AppendRule.decide(snapshotAt4(), slice(log(1, 1, 2, 3, 3), 4, 5)))
        .isInstanceOf(Diverged.class);
  }
}
