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

/** How fast the snapshots of a process move. */
class SnapshotBudgetTest {
  private static final long SECOND = 1_000_000_000;

  private static SnapshotBudget configured(String settings) {
    return SnapshotBudget.from(
        ConfigFactory.parseString(settings).withFallback(ConfigFactory.defaultReference()), 0);
  }

  @ParameterizedTest
  @ValueSource(longs = {0, -100 * SECOND, Long.MAX_VALUE - SECOND})
  void what_several_groups_give_leaves_one_after_the_other(long start) {
    SnapshotBudget budget = new SnapshotBudget(100, 0, start);
    assertThat(budget.toSend(200, start)).isZero();
    assertThat(budget.toSend(50, start + SECOND)).isEqualTo(SECOND);
    assertThat(budget.toSend(50, start + SECOND)).isEqualTo(SECOND + SECOND / 2);
    assertThat(budget.toSend(1, start + 9 * SECOND)).isZero();
  }

  @Test
  void the_limit_holds_in_a_hurry_too_and_not_for_writing() {
    SnapshotBudget budget = new SnapshotBudget(100, 0, 0);
    budget.load(0);
    budget.hurry(SECOND);
    budget.toSend(100, 0);
    assertThat(budget.toWrite(100, 0)).isZero();
    assertThat(budget.toSend(1, 0)).isEqualTo(SECOND);
  }

  @Test
  void by_default_an_idle_process_lets_nothing_wait() {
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
  void the_longest_hurry_counts_and_leaves_no_debt() {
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
  void they_give_way_again_when_a_member_has_stopped() {
    SnapshotBudget budget = new SnapshotBudget(0, 100, 0);
    budget.load(0);
    budget.toWrite(100, 0);
    budget.memberStops();
    assertThat(budget.toWrite(100, 0)).isZero();
    budget.writerEnded();
    assertThat(budget.toWrite(100, 0)).isPositive();
  }

  @Test
  void it_can_be_turned_off() {
    SnapshotBudget budget = configured("pekko-raft.snapshot-bytes-per-second-under-load = off");
    budget.load(0);
    budget.toSend(Integer.MAX_VALUE, 0);
    assertThat(budget.toSend(1, 0)).isZero();
  }

  @ParameterizedTest
  @CsvSource({"snapshot-bytes-per-second, 0", "snapshot-bytes-per-second-under-load, 1023 KiB"})
  void too_few_bytes_are_refused(String key, String bytes) {
    assertThatThrownBy(() -> configured("pekko-raft." + key + " = " + bytes))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining(key)
        .hasMessageContaining("or off");
  }
}
