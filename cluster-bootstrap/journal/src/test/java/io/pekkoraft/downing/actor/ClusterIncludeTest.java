package io.pekkoraft.downing.actor;

import static io.pekkoraft.downing.actor.GatedSystems.INCLUDE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.pekkoraft.api.RaftHealth;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.time.Duration;
import java.util.List;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests how the included file {@code pekko-raft-cluster.conf} combines with an application's other
 * settings.
 */
@ExtendWith(QuietLog.class)
@Tag("slow")
class ClusterIncludeTest {
  private static final String JOURNAL = "include classpath(\"pekko-raft-journal.conf\")\n";

  private static Config load(String application) {
    return ConfigFactory.load(ConfigFactory.parseString(application));
  }

  @Test
  void the_order_of_the_two_includes_does_not_matter() {
    assertThat(load(INCLUDE + JOURNAL)).isEqualTo(load(JOURNAL + INCLUDE));
  }

  @Test
  void a_setting_is_reported_as_coming_from_the_include_unless_the_application_overrides_it() {
    String store = "pekko.cluster.sharding.remember-entities-store = ";
    assertThat(SettingOrigins.included(load(INCLUDE))).contains(store + "eventsourced");
    assertThat(SettingOrigins.included(load(INCLUDE + store + "eventsourced")))
        .isNotEmpty()
        .noneMatch(setting -> setting.startsWith(store));
  }

  @Test
  void
      the_loggers_are_reported_as_coming_from_the_include_if_it_overrides_the_applications_value() {
    assertThat(SettingOrigins.included(load("pekko.loggers = [mine]\n" + INCLUDE)))
        .contains("pekko.loggers = [io.pekkoraft.cluster.RemotingLogger]");
  }

  @ParameterizedTest
  @CsvSource({
    "'\"/sharding/**\".mailbox = mine', /sharding/**",
    "'\"/**\".dispatcher = pekko.actor.internal-dispatcher', /**",
    "'\"/workers/**\".dispatcher = mine', ''",
    "'{ \"/sharding/**\".dispatcher = mine, \"/sharding/*/*/*\".dispatcher = mine }', ''"
  })
  void a_deployment_setting_is_reported_if_the_include_overrides_it(String entry, String hidden) {
    String deployment = "pekko.actor.deployment" + (entry.startsWith("{") ? " " : ".") + entry;
    ActorTestKit kit =
        ActorTestKit.create(
            load(
                INCLUDE
                    + "pekko-raft.downing.mode = off\n"
                    + "mine.mailbox-type = org.apache.pekko.dispatch.UnboundedMailbox\n"
                    + deployment));
    try {
      assertThat(String.join(" ", GateCheck.hiddenDeployments(kit.system()))).isEqualTo(hidden);
    } finally {
      kit.shutdownTestKit();
    }
  }

  @ParameterizedTest
  @CsvSource({
    "'', true",
    "pekko.coordinated-shutdown.exit-jvm = off, false",
    "pekko.coordinated-shutdown.terminate-actor-system = off, false",
    "pekko.coordinated-shutdown.run-by-jvm-shutdown-hook = off, false",
    "pekko.jvm-shutdown-hooks = off, false"
  })
  void a_downed_process_exits_unless_the_shutdown_settings_prevent_it(
      String setting, boolean exits) {
    assertThat(ProcessExit.isWanted(load(INCLUDE + setting))).isEqualTo(exits);
  }

  @Test
  void split_brain_resolver_settings_are_listed_as_unused_only_with_the_raft_downing_provider() {
    String margin = "pekko.cluster.down-removal-margin";
    String chosen = INCLUDE + margin + " = 1 m\n";
    assertThat(GateCheck.unusedResolverSettings(load(chosen))).containsExactly(margin);
    assertThat(
            GateCheck.unusedResolverSettings(
                load(chosen + "pekko.cluster.downing-provider-class = Other")))
        .isEmpty();
  }

  @Test
  void no_shard_coordinator_inherits_the_use_lease_setting_of_singletons() {
    assertThat(load(INCLUDE).entrySet())
        .filteredOn(entry -> entry.getKey().endsWith("coordinator-singleton.use-lease"))
        .extracting(entry -> entry.getValue().unwrapped())
        .containsExactly("", "");
  }

  @Test
  void each_shard_coordinator_writes_its_state_to_all_nodes() {
    assertThat(load(INCLUDE).entrySet())
        .filteredOn(entry -> entry.getKey().endsWith("write-majority-plus"))
        .extracting(entry -> entry.getValue().unwrapped())
        .containsExactly("all", "all");
  }

  @Test
  void an_application_with_both_includes_becomes_ready_in_the_test_kit() {
    Duration limit = Duration.ofSeconds(30);
    try (ApplicationCluster cluster =
        ApplicationTestKit.of(system -> {})
            .config(JOURNAL + INCLUDE + "pekko.actor.provider = cluster")
            .start()) {
      for (String group : List.of("coordination", "journal")) {
        var ready =
            cluster.on(
                "a", system -> PekkoRaft.get(system).group(group).orElseThrow().whenReady(limit));
        cluster.await(group, limit, ready);
      }
      var health = cluster.on("a", system -> PekkoRaft.get(system).health());
      assertThat(cluster.await("health", limit, health)).isEqualTo(RaftHealth.GOOD);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "mode, maybe",
    "stop-after, 0s",
    "stop-after, 61m",
    "heal-within, -1s",
    "heal-within, 9999999d"
  })
  void a_wrong_value_is_refused_with_its_key(String key, String value) {
    Config config = load(INCLUDE + "pekko-raft.downing." + key + " = " + value);
    assertThatThrownBy(() -> DowningSettings.of(config))
        .hasMessageContaining("pekko-raft.downing." + key);
  }

  @ParameterizedTest
  @CsvSource({
    "remember-entities-store = eventsourced",
    "remember-entities-store = ddata",
    "state-store-mode = persistence"
  })
  void entities_can_be_remembered_if_the_include_does_not_decide_their_store(String setting) {
    String remembering = "pekko.cluster.sharding { remember-entities = on, %s }".formatted(setting);
    ActorTestKit kit =
        ActorTestKit.create(load(INCLUDE + "pekko-raft.downing.mode = off\n" + remembering));
    try {
      assertThatNoException().isThrownBy(() -> GateCheck.require(kit.system()));
    } finally {
      kit.shutdownTestKit();
    }
  }

  @ParameterizedTest
  @CsvSource({
    "actor.deployment.\"/sharding/Cart\".dispatcher = mine, /sharding/Cart/*/*",
    "actor.deployment.\"/singletonManagerBilling/*\".mailbox = mine, /singletonManagerBilling/*",
    "actor.deployment.\"/*/workers\".dispatcher = mine, /singletonManager*/*",
    "cluster.sharding.guardian-name = shards, /shards/*/*/*",
    "cluster.sharding.use-lease = \"\", sharding.use-lease must be",
    "cluster.singleton.use-lease = pekko-raft.lease, singleton.use-lease must be",
    "cluster.sharding.coordinator-singleton.use-lease = mine, coordinator-singleton.use-lease",
    "cluster.sharding.coordinator-state.write-majority-plus = 3, write-majority-plus must be",
    "cluster.sharded-daemon-process.sharding.use-lease = mine, process.sharding.use-lease",
    "cluster.sharding.remember-entities = on, remember-entities-store = ddata",
    "cluster.failure-detector.implementation-class = Mine, implementation-class must be"
  })
  void a_setting_that_downing_cannot_work_with_is_refused(String setting, String advice) {
    ActorTestKit kit =
        ActorTestKit.create(load(INCLUDE + "pekko-raft.downing.mode = off\npekko." + setting));
    try {
      assertThatThrownBy(() -> GateCheck.require(kit.system())).hasMessageContaining(advice);
    } finally {
      kit.shutdownTestKit();
    }
  }
}
