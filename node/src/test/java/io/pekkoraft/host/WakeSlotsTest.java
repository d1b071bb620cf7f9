package io.pekkoraft.host;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class WakeSlotsTest {
  private final WakeSlots slots = new WakeSlots(500, () -> 1000);

  @Test
  void long_delays_between_heartbeats_are_shortened_so_that_they_end_together() {
    assertThat(-300 + slots.align(-300, 26_400)).isEqualTo(26_000);
    assertThat(700 + slots.align(700, 27_299)).isEqualTo(26_000);
  }

  @Test
  void a_heartbeat_delay_is_unchanged_if_it_is_short_or_the_process_has_few_members() {
    assertThat(slots.align(700, 50)).isEqualTo(50);
    assertThat(new WakeSlots(500, () -> 3).align(700, 27_299)).isEqualTo(27_299);
  }
}
