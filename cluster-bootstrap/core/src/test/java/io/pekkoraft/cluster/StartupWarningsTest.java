package io.pekkoraft.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.pekkoraft.testing.Page;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.apache.pekko.cluster.sharding.ClusterShardingSettings;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** A process warns at startup about settings that work only until the first failover. */
class StartupWarningsTest {
  private static final String COORDINATOR_LEASE =
      "pekko.cluster.sharding.coordinator-singleton.use-lease";

  private final Logger logger = (Logger) LoggerFactory.getLogger("io.pekkoraft");
  private final ListAppender<ILoggingEvent> log = new ListAppender<>();

  @TempDir Path temp;

  @BeforeEach
  void listen() {
    log.start();
    logger.addAppender(log);
  }

  @AfterEach
  void stopListening() {
    logger.detachAppender(log);
  }

  @Test
  void a_lease_that_the_sharding_coordinator_inherits_causes_a_warning() {
    start(coordinatorLease("pekko.cluster.singleton.use-lease = \"pekko-raft.lease\""));
    assertThat(warnings(COORDINATOR_LEASE)).singleElement().asString().contains("shard region");
  }

  @Test
  void the_documented_settings_give_the_sharding_coordinator_no_lease_and_cause_no_warning()
      throws IOException {
    String documented =
        Page.of("docs/leases.md").blocks("hocon").stream()
            .filter(block -> block.contains("use-lease"))
            .findFirst()
            .orElseThrow();
    ClusterShardingSettings sharding =
        ClusterShardingSettings.create(load(documented).getConfig("pekko.cluster.sharding"));
    assertThat(sharding.leaseSettings().isDefined()).as("shards have leases").isTrue();
    assertThat(sharding.coordinatorSingletonSettings().leaseSettings().isDefined()).isFalse();

    start(coordinatorLease(documented));
    assertThat(warnings(COORDINATOR_LEASE)).isEmpty();
  }

  /**
   * Loads the text like an {@code application.conf}, so that the substitutions in Pekko's reference
   * configuration take their values from the text.
   */
  private static Config load(String application) {
    return ConfigFactory.load(ConfigFactory.parseString(application));
  }

  private static String coordinatorLease(String application) {
    return "%s = \"%s\""
        .formatted(COORDINATOR_LEASE, load(application).getString(COORDINATOR_LEASE));
  }

  private void start(String settings) {
    try (Systems systems = new Systems(temp, "a")) {
      PekkoRaft.get(systems.start("a", settings));
    }
  }

  private List<String> warnings(String setting) {
    return log.list.stream()
        .filter(event -> event.getLevel().equals(Level.WARN))
        .map(ILoggingEvent::getFormattedMessage)
        .filter(message -> message.contains(setting))
        .toList();
  }
}
