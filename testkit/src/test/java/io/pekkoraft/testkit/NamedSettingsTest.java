package io.pekkoraft.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigException;
import io.pekkoraft.role.NodeSettings;
import io.pekkoraft.testkit.workload.HashStateMachine;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class NamedSettingsTest {

  private static NodeSettings settings(String named) {
    return RaftTestKit.of(HashStateMachine::new).settings(named).start().simulator().settings();
  }

  @Test
  void omitted_settings_keep_their_values() {
    assertThat(settings("")).isEqualTo(RaftTestKit.SETTINGS);
    assertThat(settings("heartbeat-interval = 50 ms, election-timeout = 300 ms"))
        .isEqualTo(RaftTestKit.SETTINGS.with(Duration.ofMillis(50), Duration.ofMillis(300)));
    assertThat(settings("snapshots.every-entries = 10").snapshots().everyEntries()).isEqualTo(10);
  }

  @Test
  void an_unknown_or_invalid_setting_is_reported_by_name() {
    assertThatThrownBy(() -> settings("election-time = 1 s"))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining("pekko-raft.election-time");
    assertThatThrownBy(() -> settings("election-timeout = 1 ms"))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining("pekko-raft.election-timeout");
  }
}
