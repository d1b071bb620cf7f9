package io.pekkoraft.coordination.actor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class CoordinationSettingsTest {
  private static CoordinationSettings with(String more) {
    Config all = ConfigFactory.parseString(more).withFallback(ConfigFactory.load());
    return CoordinationSettings.of(all.getConfig("pekko-raft"));
  }

  @Test
  void the_defaults_come_from_reference_conf() {
    CoordinationSettings settings = with("");
    assertThat(settings.group()).isEqualTo("coordination");
    assertThat(settings.pingInterval()).isEqualTo(Duration.ofMillis(50));
    assertThat(settings.handlerGrace()).isEqualTo(Duration.ofMillis(100));
    assertThat(settings.rebalanceAfter()).isEqualTo(Duration.ofSeconds(10));
  }

  @Test
  void an_invalid_value_is_refused_with_a_message_that_names_the_setting() {
    for (String key : new String[] {"handler-grace = 500 ms", "handler-grace = -1 ms"}) {
      assertThatThrownBy(() -> with("pekko-raft.coordination." + key))
          .isInstanceOf(ConfigException.class)
          .hasMessageContaining("pekko-raft.coordination.handler-grace")
          .hasMessageContaining("pekko-raft.election-timeout");
    }
    assertThatThrownBy(() -> with("pekko-raft.coordination.rebalance-after = 100 ms"))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining("pekko-raft.coordination.rebalance-after");
  }
}
