package io.pekkoraft.role.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** What a full log takes while the state cannot be written. */
class TrickleTest {
  private static final long MILLI = 1_000_000;

  @Test
  void small_commands_get_in_at_ten_a_second_although_large_ones_try_first() {
    Trickle trickle = new Trickle();
    int small = 0;
    for (long now = -50_000 * MILLI; now < 50_000 * MILLI; now += MILLI) {
      boolean isFirst = now == -50_000 * MILLI;
      assertThat(trickle.admits(1 << 20, now)).isEqualTo(isFirst);
      small += trickle.admits(10, now) ? 1 : 0;
    }
    assertThat(small).isBetween(1_000, 1_100);
  }
}
