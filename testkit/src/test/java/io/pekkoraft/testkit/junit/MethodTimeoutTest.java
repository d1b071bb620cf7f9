package io.pekkoraft.testkit.junit;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MethodTimeoutTest {

  @ParameterizedTest
  @CsvSource({
    "42, PT42S",
    "42 ns, PT0.000000042S",
    "42 μs, PT0.000042S",
    "42ms, PT0.042S",
    "42 s, PT42S",
    "42m, PT42M",
    "42 h, PT42H",
    "42 d, P42D"
  })
  void a_configured_limit_means_what_it_means_to_junit(String text, Duration limit) {
    assertThat(MethodTimeout.duration(text)).isEqualTo(limit);
  }
}
