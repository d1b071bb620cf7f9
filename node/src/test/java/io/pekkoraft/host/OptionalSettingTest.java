package io.pekkoraft.host;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OptionalSettingTest {

  @ParameterizedTest
  @CsvSource({
    "snapshot-bytes-per-second, OFF",
    "snapshot-bytes-per-second-under-load, -1",
    "snapshots.every-entries, never",
    "snapshots.every, false",
    "autopilot.replace-after, no",
    "autopilot.remove-after, null"
  })
  void a_synonym_of_off_is_rejected_and_the_error_suggests_the_word_off(String key, String word) {
    Config config =
        ConfigFactory.parseString("pekko-raft." + key + " = " + word)
            .withFallback(ConfigFactory.defaultReference());
    assertThatThrownBy(() -> SettingsReader.protocol(config.getConfig("pekko-raft")))
        .isInstanceOf(ConfigException.class)
        .hasMessageContainingAll("pekko-raft." + key, "To turn it off, write off");
  }
}
