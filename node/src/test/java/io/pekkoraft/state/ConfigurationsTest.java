package io.pekkoraft.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.layout.ConfigurationEntry;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.log.LogPosition;
import java.util.List;
import org.junit.jupiter.api.Test;

class ConfigurationsTest {
  private static final Configuration THREE = States.configuration(3);
  private static final Configuration FOUR = States.configuration(4);
  private static final LogPosition SNAPSHOT = new LogPosition(5, 100);

  private static LogEntry entry(long index, Configuration members) {
    return LogEntry.following(
        0, index, 1, LogEntry.Kind.CONFIGURATION, ConfigurationEntry.toPayload(members));
  }

  @Test
  void a_configuration_gets_the_position_of_its_snapshot_even_if_the_log_has_an_equal_one() {
    Configurations configurations = new Configurations(THREE);
    configurations.appended(List.of(entry(7, FOUR))); // this entry may never have been committed

    configurations.installed(SNAPSHOT, FOUR);

    assertThat(configurations.newestPosition()).isEqualTo(SNAPSHOT);
  }

  @Test
  void the_initial_configuration_keeps_position_zero_after_a_snapshot() {
    Configurations configurations = new Configurations(THREE);

    configurations.installed(SNAPSHOT, THREE);

    assertThat(configurations.newestPosition()).isEqualTo(LogPosition.ZERO);
  }
}
