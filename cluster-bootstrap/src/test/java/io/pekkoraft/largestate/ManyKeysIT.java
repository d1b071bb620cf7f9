package io.pekkoraft.largestate;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.largestate.LargeGroup.Content;
import io.pekkoraft.largestate.LargeGroup.Member;
import java.nio.file.Path;
import java.util.Locale;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Prints what a snapshot, a restart and a new member cost with {@code -Draft.state.keys=1000000},
 * and with a tenth of them. It needs the machine for itself. The times leave out the start of the
 * JVM and of Pekko.
 */
@Tag("extended")
@EnabledIfSystemProperty(named = "raft.state.keys", matches = "\\d+")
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
      double snapshot = 0;
      for (Member founder : group.founders) {
        long began = System.nanoTime();
        founder.snapshot();
        snapshot = secondsSince(began); // by the last turn no earlier one is being written
      }
      Member newcomer = group.newcomer;
      double install = start(group, newcomer);
      assertThat(newcomer.content()).isEqualTo(content);
      newcomer.kill();
      double restart = start(group, newcomer);
      assertThat(newcomer.content()).isEqualTo(content);
      assertThat(newcomer.fetches()).isEqualTo(1);
      long heap = newcomer.heapBytes();
      System.out.printf(
          Locale.ROOT,
          "%,d keys, %d MiB: snapshot %.2f s, new member %.1f s, restart %.1f s, heap %d MiB%n",
          keys,
          content.length() >> 20,
          snapshot,
          install,
          restart,
          heap >> 20);
      return heap;
    }
  }

  /** Returns the seconds until it has applied all. */
  private static double start(LargeGroup group, Member member) throws Exception {
    member.start();
    member.status();
    long began = System.nanoTime();
    group.awaitAllApplied();
    return secondsSince(began);
  }

  private static double secondsSince(long nanos) {
    return (System.nanoTime() - nanos) / 1e9;
  }
}
