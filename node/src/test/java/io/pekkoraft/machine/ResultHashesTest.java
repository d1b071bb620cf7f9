package io.pekkoraft.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.NodeCommand;
import io.pekkoraft.persistence.snapshot.StoredVerdict;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Tests how members detect that their states have diverged, by comparing hashes of their commands'
 * results.
 */
class ResultHashesTest {
  private static final NodeId LEADER = NodeId.of("a");
  private static final int NO_DIFFERENCE = 0;

  /**
   * Applies a range of entries. The hash of each entry's result is the entry's index, except that
   * the entry at {@code otherAt} gets a different hash.
   */
  private static void apply(ResultHashes results, int first, int last, int otherAt) {
    int[] hashes =
        IntStream.rangeClosed(first, last).map(index -> index == otherAt ? -1 : index).toArray();
    results.applied(new NodeCommand.Applied(last, 0, 0, 0, 1, hashes), last);
  }

  private static ResultHashes from(int restored) {
    ResultHashes results = new ResultHashes();
    if (restored > 0) {
      results.applied(new NodeCommand.Applied(restored), restored);
    }
    return results;
  }

  @Test
  void the_first_command_with_a_different_result_is_found() {
    ResultHashes leader = from(0);
    ResultHashes follower = from(0);
    apply(leader, 1, 1500, NO_DIFFERENCE);
    apply(follower, 1, 7, NO_DIFFERENCE);
    apply(follower, 8, 1500, 900);
    assertThat(follower.hashAt(899)).isEqualTo(leader.hashAt(899)).isNotZero();
    for (int index = 900; index <= 1500; index++) {
      assertThat(follower.hashAt(index)).isNotEqualTo(leader.hashAt(index));
    }
    assertThat(follower.compare(LEADER, 1500, leader.since(400, 1500))).isEqualTo(900);
    assertThat(follower.differsAt(LEADER)).isEqualTo(900);
    assertThat(follower.differsAt(NodeId.of("b"))).isZero();
    assertThat(follower.trouble()).contains("from entry 900 on").contains("that of a");

    follower.applied(new NodeCommand.Applied(1500), 1501); // a snapshot replaces the state
    assertThat(follower.differsAt(LEADER)).isZero();
    assertThat(follower.trouble()).isEmpty();
  }

  @Test
  void after_a_restore_hashes_are_comparable_again_within_two_blocks_of_entries() {
    for (int restored : new int[] {1, 700, 1023, 1024, 1025, 2048}) {
      ResultHashes leader = from(0);
      ResultHashes follower = from(restored);
      apply(leader, 1, 5000, NO_DIFFERENCE);
      apply(follower, restored + 1, 5000, NO_DIFFERENCE);
      for (int index = 1000; index <= 5000; index++) {
        int own = follower.hashAt(index);
        assertThat(own == 0 || leader.hashAt(index) == 0 || own == leader.hashAt(index)).isTrue();
        assertThat(own != 0 || index <= restored + 2 * ResultHashes.BLOCK || index <= 904).isTrue();
      }
    }
  }

  @Test
  void a_verdict_ends_only_when_the_disputed_result_equals_that_of_the_majority() {
    ResultHashes results = from(0);
    results.resume(new StoredVerdict(900, List.of(LEADER), -1, null));
    results.majorityHas(900, List.of(-1));
    assertThat(results.isOutvoted()).as("the result is still to be computed again").isTrue();
    results.majorityHas(900, List.of(7));
    apply(results, 1, 1000, NO_DIFFERENCE);
    assertThat(results.isOutvoted()).as("a third result").isTrue();

    results.applied(new NodeCommand.Applied(1000), 1001); // its own snapshot
    results.majorityHas(900, List.of(-1));
    assertThat(results.isOutvoted()).as("the result of its earlier code").isTrue();
    results.majorityHas(901, List.of(900, 901));
    assertThat(results.differs()).isFalse();
  }

  @Test
  void single_results_are_known_as_long_as_their_entries_are_in_the_log() {
    ResultHashes results = from(0);
    for (int index = 1; index <= 30_000; index++) {
      results.applied(new NodeCommand.Applied(index, 0, 0, 0, 1, new int[] {index}), 5);
    }
    assertThat(IntStream.rangeClosed(5, 30_000)).allMatch(at -> at.equals(results.single(at)));

    apply(results, 30_001, 30_001, NO_DIFFERENCE);
    assertThat(results.single(20_000)).isNull();
    assertThat(results.singles(0, 30_001)).hasSize(4096).startsWith(25_906).endsWith(30_001);
  }

  @Test
  void the_hash_at_an_unknown_index_is_zero() {
    ResultHashes results = from(0);
    assertThat(results.hashAt(0)).isZero();
    assertThat(results.hashAt(1)).isZero();
    apply(results, 1, 10_000, NO_DIFFERENCE);
    assertThat(results.hashAt(10_001)).isZero();
    assertThat(results.hashAt(10_000 - 4 * ResultHashes.BLOCK)).isZero();
    assertThat(results.hashAt(10_000 - 4 * ResultHashes.BLOCK + 1)).isNotZero();
  }
}
