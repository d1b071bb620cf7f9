package io.pekkoraft.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LogMemoryTest {

  private static Config config(String setting) {
    return ConfigFactory.parseString("pekko-raft." + setting)
        .withFallback(ConfigFactory.defaultReference());
  }

  @Test
  void a_log_may_use_all_free_memory_and_is_guaranteed_an_equal_share() {
    LogMemory memory = new LogMemory(1000);
    LogMemory.Share one = memory.open();
    LogMemory.Share other = memory.open();
    assertThat(other.allowance(100, 1)).isEqualTo(1000);
    assertThat(one.allowance(900, 1)).isEqualTo(900);
    assertThat(one.allowance(900, 4)).isEqualTo(3900);

    assertThat(other.allowance(4000, 1)).isEqualTo(500);
    assertThat(one.allowance(900, 1)).isEqualTo(500);
    assertThat(one.allowance(900, 4)).isEqualTo(2000);
  }

  @Test
  void a_stopped_member_releases_its_share() {
    LogMemory memory = new LogMemory(1000);
    LogMemory.Share stays = memory.open();
    LogMemory.Share ends = memory.open();
    assertThat(ends.allowance(800, 1)).isEqualTo(1000);
    ends.close();
    long unusedLate = ends.allowance(900, 1);
    assertThat(stays.allowance(2000, 1)).isEqualTo(1000);
    assertThat(memory.open().allowance(0, 1)).isEqualTo(500);
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 32 << 20, 1L << 40})
  void by_default_eight_groups_can_each_use_all_of_their_retained_log_bytes(long own) {
    LogMemory memory = LogMemory.from(config("retained-log-bytes = " + own));
    List<LogMemory.Share> shares = Stream.generate(memory::open).limit(8).toList();
    for (LogMemory.Share share : shares) {
      assertThat(share.allowance(100 * own, 1)).isGreaterThanOrEqualTo(own);
      assertThat(share.allowance(100 * own, 4)).isGreaterThanOrEqualTo(4 * own);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"retained-log-bytes", "total-retained-log-bytes"})
  void the_largest_configurable_size_does_not_overflow_the_allowance(String key) {
    LogMemory.Share share = LogMemory.from(config(key + " = " + Long.MAX_VALUE)).open();
    assertThat(share.allowance(1, 4)).isGreaterThan(1L << 50);
  }

  @ParameterizedTest
  @ValueSource(strings = {"0", "-1", "off"})
  void a_wrong_size_is_refused_with_advice(String value) {
    Config config = config("total-retained-log-bytes = " + value).getConfig("pekko-raft");
    assertThatThrownBy(() -> SettingsReader.protocol(config))
        .isInstanceOf(ConfigException.class)
        .hasMessageContainingAll("pekko-raft.total-retained-log-bytes", "or auto");
  }
}
