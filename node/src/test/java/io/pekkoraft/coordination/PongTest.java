package io.pekkoraft.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class PongTest {
  private static final long WIRE_LIMIT = 1L << 62;

  @Test
  void the_counter_of_pongs_fits_the_wire_format_for_eight_years_in_any_epoch() {
    long micros = Duration.ofDays(8 * 365).toMillis() * 1_000;
    assertThat(new SplittableRandom(1).longs(10_000).map(Pong::firstCounter))
        .allMatch(first -> first >= 0 && first + micros < WIRE_LIMIT);
  }
}
