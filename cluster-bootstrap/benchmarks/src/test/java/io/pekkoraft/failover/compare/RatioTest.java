package io.pekkoraft.failover.compare;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RatioTest {
  @ParameterizedTest
  @CsvSource({
    "31425, 21944, 1.4",
    "523, 1000, 0.52",
    "2, 1, 2.0",
    "999, 1000, 1.0",
    "104, 10, 10",
    "123, 1, 120",
    "1, 0, -"
  })
  void a_ratio_has_two_significant_digits(long dividend, long divisor, String printed) {
    assertThat(Ratio.of(dividend, divisor)).isEqualTo(printed);
  }
}
