package io.pekkoraft.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.pekkoraft.testing.Page;
import java.io.IOException;
import java.nio.file.Path;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.management.HealthCheckSettings;
import org.apache.pekko.management.javadsl.HealthChecks;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the health checks that the included configuration files register with Pekko Management. */
@Tag("slow")
class IncludedCheckTest {
  private static final String CLUSTER = "include classpath(\"pekko-raft-cluster.conf\")\n";
  private static final String CHECKS = "pekko.management.health-checks";

  @TempDir Path directory;

  private static HealthCheckSettings settings(Config config) {
    return HealthCheckSettings.create(config.getConfig(CHECKS));
  }

  private static HealthChecks checks(ActorSystem<?> system) {
    return new HealthChecks(
        (ExtendedActorSystem) system.classicSystem(), settings(system.settings().config()));
  }

  private static Config load(String application) {
    return ConfigFactory.load(ConfigFactory.parseString(application));
  }

  @Test
  void a_node_is_alive_but_not_ready_while_the_other_two_have_not_started() throws Exception {
    try (Systems systems = new Systems(directory, "a", "b", "c")) {
      HealthChecks checks = checks(systems.start("a", CLUSTER + CHECKS + ".check-timeout = 30 s"));
      assertThat(checks.alive().toCompletableFuture().join()).isTrue();
      assertThatThrownBy(() -> checks.ready().toCompletableFuture().join())
          .hasMessageContaining("coordination: ");
    }
  }

  @Test
  void the_journal_and_cluster_configuration_files_register_the_same_checks() {
    assertThat(ConfigFactory.parseResources("pekko-raft-journal.conf").getConfig(CHECKS))
        .isEqualTo(ConfigFactory.parseString(CLUSTER).getConfig(CHECKS));
  }

  @Test
  void checks_that_were_registered_by_hand_do_not_run_twice() throws IOException {
    String byHand = Page.of("docs/operations/metrics.md").blocks("hocon").get(0);
    assertThat(load(CLUSTER + byHand).getConfig(CHECKS)).isEqualTo(load(byHand).getConfig(CHECKS));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"pekko-raft.downing.mode = off", "include classpath(\"pekko-raft-test.conf\")"})
  void the_checks_pass_if_the_included_features_are_turned_off(String off) {
    ActorTestKit kit =
        ActorTestKit.create(load(CLUSTER + CHECKS + ".check-timeout = 30 s\n" + off));
    try {
      HealthChecks checks = checks(kit.system());
      assertThat(checks.alive().toCompletableFuture().join()).isTrue();
      assertThat(checks.ready().toCompletableFuture().join()).isTrue();
    } finally {
      kit.shutdownTestKit();
    }
  }
}
