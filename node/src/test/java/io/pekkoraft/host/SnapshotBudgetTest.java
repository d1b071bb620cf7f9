package io.pekkoraft.host;

import static io.pekkoraft.host.SnapshotBudget.AHEAD_NANOS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SnapshotBudgetTest {
  private static final long SECOND = 1_000_000_000;

  private static SnapshotBudget configured(String settings) {
    return SnapshotBudget.from(
        ConfigFactory.parseString(settings).withFallback(ConfigFactory.defaultReference()), 0);
  }

  @ParameterizedTest
  @ValueSource(longs = {0, -100 * SECOND, Long.MAX_VALUE - SECOND})
  void concurrent_transfers_share_the_rate_limit(long start) {
    SnapshotBudget budget = new SnapshotBudget(100, 0, start);
    assertThat(budget.toSend(200, start)).isZero();
    assertThat(budget.toSend(50, start + SECOND)).isEqualTo(SECOND);
    assertThat(budget.toSend(50, start + SECOND)).isEqualTo(SECOND + SECOND / 2);
    assertThat(budget.toSend(1, start + 9 * SECOND)).isZero();
  }

  @Test
  void an_urgent_snapshot_is_written_without_delay_but_sent_within_the_sending_limit() {
    SnapshotBudget budget = new SnapshotBudget(100, 0, 0);
    budget.load(0);
    budget.hurry(SECOND);
    budget.toSend(100, 0);
    assertThat(budget.toWrite(100, 0)).isZero();
    assertThat(budget.toSend(1, 0)).isEqualTo(SECOND);
  }

  @Test
  void by_default_an_idle_process_is_not_throttled() {
    SnapshotBudget budget = configured("");
    assertThat(budget.toSend(Integer.MAX_VALUE, 7)).isZero();
    assertThat(budget.toSend(1, 7)).isZero();
  }

  @Test
  void by_default_writing_and_sending_share_32_MiB_a_second_while_the_load_lasts() {
    SnapshotBudget budget = configured("");
    budget.load(0);
    assertThat(budget.toWrite(32 << 20, 0)).isZero();
    assertThat(budget.toSend(32 << 20, 0)).isEqualTo(SECOND - AHEAD_NANOS);
    assertThat(budget.toWrite(1, SECOND - 1)).isEqualTo(SECOND + 1 - AHEAD_NANOS);
    assertThat(budget.toWrite(1, SECOND)).isZero();
  }

  @Test
  void a_small_snapshot_does_not_wait() {
    SnapshotBudget budget = configured("");
    budget.load(0);
    for (int part = 0; part < 16; part++) {
      assertThat(budget.toSend(96 << 10, 0)).isZero();
    }
  }

  @Test
  void throttling_resumes_when_all_suspensions_have_ended_and_ignores_bytes_written_meanwhile() {
    SnapshotBudget budget = new SnapshotBudget(0, 100, 0);
    budget.load(0);
    budget.hurry(SECOND / 2);
    budget.hurry(1);
    budget.toWrite(1000, 2);
    assertThat(budget.toWrite(1000, 2)).isZero();
    assertThat(budget.toWrite(100, SECOND / 2)).isZero();
    assertThat(budget.toWrite(100, SECOND / 2)).isEqualTo(SECOND - AHEAD_NANOS);
  }

  @Test
  void a_stopping_member_suspends_throttling_until_its_snapshot_writer_has_ended() {
    SnapshotBudget budget = new SnapshotBudget(0, 100, 0);
    budget.load(0);
    budget.toWrite(100, 0);
    budget.memberStops();
    assertThat(budget.toWrite(100, 0)).isZero();
    budget.writerEnded();
    assertThat(budget.toWrite(100, 0)).isPositive();
  }

  @Test
  void the_limit_under_load_can_be_turned_off() {
    SnapshotBudget budget = configured("pekko-raft.snapshot-bytes-per-second-under-load = off");
    budget.load(0);
    budget.toSend(Integer.MAX_VALUE, 0);
    assertThat(budget.toSend(1, 0)).isZero();
  }

  @ParameterizedTest
  @CsvSource({"snapshot-bytes-per-second, 0", "snapshot-bytes-per-second-under-load, 1023 KiB"})
  void a_rate_below_the_minimum_is_rejected(String key, String bytes) {
    assertThatThrownBy(() -> configured("pekko-raft." + key + " = " + bytes))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining(key)
        .hasMessageContaining("or off");
  }
}
