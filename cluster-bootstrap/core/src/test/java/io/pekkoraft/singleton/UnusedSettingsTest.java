package io.pekkoraft.singleton;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import org.apache.pekko.cluster.typed.ClusterSingletonSettings;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class UnusedSettingsTest {
  private static final RaftSingletonSettings DEFAULTS = RaftSingletonSettings.of(1000);

  @ParameterizedTest
  @ValueSource(strings = {"application", "cluster", "dev", "test"})
  void defaults_and_the_librarys_own_config_files_are_not_reported(String file) {
    Config config = load("include required(classpath(\"pekko-raft-" + file + ".conf\"))");

    assertThat(UnusedSettings.ofInit(config, "jobs", DEFAULTS)).isEmpty();
    assertThat(UnusedSettings.ofSetup(config, "jobs", pekkos(config))).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "pekko.cluster.singleton.use-lease = my-lease",
        "pekko.cluster.singleton.hand-over-retry-interval = 3s",
        "pekko.cluster.singleton-proxy.singleton-identification-interval = 3s",
        "pekko.cluster.down-removal-margin = 30s",
        "pekko.cluster.multi-data-center.self-data-center = east",
        "pekko.actor.deployment.\"/singletonManagerjobs/jobs\".mailbox = mine",
        "pekko.actor.deployment.\"/singletonManager*/*\".dispatcher = mine",
        "pekko.actor.deployment.\"/singletonProxy*\".dispatcher = mine"
      })
  void an_unused_setting_is_reported_once_for_both_raft_singleton_and_raft_cluster_singleton(
      String line) {
    Config config = load("include classpath(\"pekko-raft-cluster.conf\")\n" + line);

    assertThat(UnusedSettings.ofInit(config, "jobs", DEFAULTS)).containsExactly(line);
    assertThat(UnusedSettings.ofSetup(config, "jobs", pekkos(config))).containsExactly(line);
  }

  @ParameterizedTest
  @ValueSource(strings = {"min-nr-of-members = 3", "role.backend.min-nr-of-members = 2"})
  void raft_cluster_singleton_does_not_report_min_nr_of_members_as_unused(String line) {
    Config config = load("pekko.cluster." + line);

    assertThat(UnusedSettings.ofInit(config, "jobs", DEFAULTS))
        .containsExactly("pekko.cluster." + line);
    assertThat(UnusedSettings.ofSetup(config, "jobs", pekkos(config))).isEmpty();
  }

  @Test
  void the_deployment_of_another_singleton_is_not_reported() {
    Config config = load("pekko.actor.deployment.\"/singletonManagerjob/*\".mailbox = mine");

    assertThat(UnusedSettings.ofInit(config, "jobs", DEFAULTS)).isEmpty();
  }

  @Test
  void a_role_and_a_buffer_size_are_reported_only_where_they_do_not_apply() {
    String role = "pekko.cluster.singleton.role = backend";
    String buffer = "pekko.cluster.singleton-proxy.buffer-size = 5";
    String ownBuffer = "pekko-raft.singleton.buffer-size = 7";
    Config config = load(String.join("\n", role, buffer, ownBuffer));

    assertThat(UnusedSettings.ofInit(config, "jobs", DEFAULTS)).containsExactly(buffer, role);
    assertThat(
            UnusedSettings.ofInit(config, "jobs", DEFAULTS.withRole("backend").withBufferSize(5)))
        .isEmpty();
    assertThat(UnusedSettings.ofSetup(config, "jobs", pekkos(config))).containsExactly(ownBuffer);
  }

  @Test
  void unused_settings_made_in_code_are_reported() {
    Config config = load("");
    ClusterSingletonSettings given =
        pekkos(load("pekko.cluster.singleton-proxy.singleton-identification-interval = 4s"))
            .withRole("backend")
            .withHandoverRetryInterval(Duration.ofSeconds(2))
            .withRemovalMargin(Duration.ofSeconds(3));

    assertThat(UnusedSettings.ofSetup(config, "jobs", given))
        .containsExactly(
            "ClusterSingletonSettings.handOverRetryInterval = 2000 ms",
            "ClusterSingletonSettings.removalMargin = 3000 ms",
            "ClusterSingletonSettings.singletonIdentificationInterval = 4000 ms");
  }

  private static Config load(String application) {
    return ConfigFactory.parseString(application).withFallback(ConfigFactory.defaultReference());
  }

  private static ClusterSingletonSettings pekkos(Config config) {
    return ClusterSingletonSettings.fromConfig(config.getConfig("pekko.cluster"));
  }
}
