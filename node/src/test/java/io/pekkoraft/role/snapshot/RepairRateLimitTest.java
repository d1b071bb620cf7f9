package io.pekkoraft.role.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/**
 * Tests the rate limit that applies while the log is full and no snapshot can be written. A few
 * commands are still admitted then, because one of them may repair the state.
 */
class RepairRateLimitTest {
  private static final long MILLI = 1_000_000;

  @Test
  void ten_small_commands_a_second_are_admitted_despite_competing_large_ones() {
    RepairRateLimit repairLimit = new RepairRateLimit();
    int small = 0;
    for (long now = -50_000 * MILLI; now < 50_000 * MILLI; now += MILLI) {
      boolean isFirst = now == -50_000 * MILLI;
      assertThat(repairLimit.admits(1 << 20, now)).isEqualTo(isFirst);
      small += repairLimit.admits(10, now) ? 1 : 0;
    }
    assertThat(small).isBetween(1_000, 1_100);
  }
}
