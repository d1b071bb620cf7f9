package io.pekkoraft.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class PongTest {
  private static final long WIRE_LIMIT = 1L << 62;

  @Test
  void the_counters_of_every_epoch_can_be_sent_during_a_term_of_eight_years() {
    long micros = Duration.ofDays(8 * 365).toMillis() * 1_000;
    assertThat(new SplittableRandom(1).longs(10_000).map(Pong::firstCounter))
        .allMatch(first -> first >= 0 && first + micros < WIRE_LIMIT);
  }
}
