package io.pekkoraft.largestate;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.largestate.LargeGroup.Content;
import io.pekkoraft.largestate.LargeGroup.Member;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests a snapshot, a join and a restart once with many keys and once with a tenth as many, and
 * compares the heap usage. {@code -Draft.state.keys=1000000} sets the number of keys. {@code
 * ManyKeysBenchmark} times the same steps.
 */
@Tag("extended")
@EnabledIfSystemProperty(named = "raft.state.keys", matches = "\\d+")
@Tag("journal")
class ManyKeysIT {
  private static final int KEYS = Integer.getInteger("raft.state.keys", 0);

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  @Test
  void ten_times_the_keys_take_at_most_ten_times_the_heap() throws Exception {
    long usual = heapWith(KEYS / 10);
    assertThat(heapWith(KEYS)).isLessThan(10 * usual);
  }

  private long heapWith(int keys) throws Exception {
    Path own = directory.resolve(Integer.toString(keys));
    try (LargeGroup group = new LargeGroup(own, own, StateKind.KEYS, "1g")) {
      group.found(keys);
      Content content = group.leader().content();
      group.snapshots();
      Member newcomer = group.newcomer;
      start(group, newcomer);
      assertThat(newcomer.content()).isEqualTo(content);
      newcomer.kill();
      start(group, newcomer);
      assertThat(newcomer.content()).isEqualTo(content);
      assertThat(newcomer.fetches()).isEqualTo(1);
      return newcomer.heapBytes();
    }
  }

  private static void start(LargeGroup group, Member member) throws Exception {
    member.start();
    group.awaitAllApplied();
  }
}
