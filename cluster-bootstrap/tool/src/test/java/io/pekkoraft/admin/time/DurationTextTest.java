package io.pekkoraft.admin.time;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class DurationTextTest {
  @ParameterizedTest
  @CsvSource({
    "500ms, PT0.5S",
    "30s, PT30S",
    "30, PT30S",
    "5m, PT5M",
    "300h, PT300H",
    "876000h, P36500D"
  })
  void the_routes_can_read_what_the_command_line_has_read(String text, Duration expected) {
    assertThat(DurationText.parse(text, "ms", "s", "m", "h", "")).contains(expected);
    assertThat(DurationText.parse(DurationText.format(expected), "ms", "s", "m"))
        .contains(expected);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "s", "5", "5m", "-5s", "1.5s", "5 s", "1000000000ms"})
  void another_form_or_unit_is_not_read(String text) {
    assertThat(DurationText.parse(text, "ms", "s")).isEmpty();
  }

  @Test
  void a_duration_of_more_than_a_hundred_years_is_refused() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> DurationText.parse("876001h", "h"))
        .withMessage("a duration must be at most 36500 days");
  }
}
