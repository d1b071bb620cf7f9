package io.pekkoraft.host;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class WakeSlotsTest {
  private final WakeSlots slots = new WakeSlots(500, () -> 1000);

  @Test
  void long_sleeps_end_together_and_never_late() {
    assertThat(-300 + slots.align(-300, 26_400)).isEqualTo(26_000);
    assertThat(700 + slots.align(700, 27_299)).isEqualTo(26_000);
  }

  @Test
  void short_waits_and_processes_with_few_members_are_not_aligned() {
    assertThat(slots.align(700, 50)).isEqualTo(50);
    assertThat(new WakeSlots(500, () -> 3).align(700, 27_299)).isEqualTo(27_299);
  }
}
