package io.pekkoraft.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.machine.CheckedState;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests how often {@link CheckSchedule} checks that a continuously changing state survives being
 * written to a snapshot and read back.
 */
class CheckScheduleTest {
  private static final long MILLI = 1_000_000;

  private long nowNanos;
  private int checked;

  @ParameterizedTest
  @CsvSource({"0, 600", "10, 61", "100, 13", "500, 13", "3000, 2"})
  void checks_run_at_least_once_a_minute_unless_they_are_slow(long millis, int inTenMinutes) {
    CheckedState state =
        new CheckedState() {
          @Override
          public boolean needsCheck() {
            return true;
          }

          @Override
          public void check() {
            checked++;
            nowNanos += millis * MILLI;
          }

          @Override
          public Finding finding() {
            return Finding.NONE;
          }
        };
    CheckSchedule checks = new CheckSchedule(state, () -> nowNanos);
    for (; nowNanos < 600_000 * MILLI; nowNanos += 50 * MILLI) {
      if (checks.begins()) {
        assertThat(checks.begins()).isFalse();
        checks.run();
      }
    }
    assertThat(checked).isEqualTo(inTenMinutes);
  }
}
