package io.pekkoraft.journal.entities;

import static io.pekkoraft.journal.entities.BackupTestSupport.schedule;
import static io.pekkoraft.journal.entities.BackupTestSupport.setsIn;
import static io.pekkoraft.journal.entities.SimulatedEntities.KIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.pekkoraft.cluster.backup.BackupDriver.Tolerance;
import io.pekkoraft.cluster.backup.BackupProgress;
import io.pekkoraft.cluster.backup.BackupSet;
import io.pekkoraft.journal.Warnings;
import io.pekkoraft.journal.admin.JournalAdmin;
import io.pekkoraft.metrics.RaftMetrics;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests how the metrics and the journal's status report the backups that {@code raft backup} has
 * fetched. Each run of that command writes a set, which holds one backup of each group.
 */
@ExtendWith(QuietLog.class)
@Tag("slow")
class FetchedBackupsTest {
  private static final Duration A_WHILE = Duration.ofSeconds(10);

  @TempDir Path backups;
  @TempDir Path work;

  private final Map<String, MeterRegistry> registries = new HashMap<>();
  private final ApplicationTestKit watched =
      ApplicationTestKit.of(
              system -> {
                MeterRegistry registry = new SimpleMeterRegistry();
                registries.put(
                    system.settings().config().getString("pekko-raft.node.id"), registry);
                RaftMetrics.bind(system, registry);
              })
          .config(SimulatedEntities.INCLUDE)
          .config("pekko-raft.backup.fetched-every = 1 hour");

  private double meter(String id, String name) {
    MeterRegistry registry = Objects.requireNonNull(registries.get(id));
    return registry.get("pekko.raft.backup.fetched." + name).gauge().value();
  }

  private static Optional<Instant> lastBackup(SimulatedEntities entities, String id) {
    return entities
        .await(entities.cluster().on(id, system -> JournalAdmin.get(system).storage()))
        .lastBackup();
  }

  private static void restartAll(SimulatedEntities entities) {
    ApplicationCluster cluster = entities.cluster();
    cluster.names().forEach(cluster::crash);
    cluster.elapse(A_WHILE);
    cluster.names().forEach(cluster::start);
    cluster.names().forEach(entities::awaitReady);
  }

  @Test
  void the_backup_gauges_are_not_reset_by_a_restart() {
    try (SimulatedEntities entities = SimulatedEntities.start(watched)) {
      ApplicationCluster cluster = entities.cluster();
      OfflineTools tools = new OfflineTools(cluster, work);
      cluster.names().forEach(entities::awaitReady);
      restartAll(entities);
      assertThat(meter("a", "interval")).isEqualTo(3600);
      assertThat(meter("a", "awaited")).isBetween(10.0, 20.0);
      assertThat(meter("a", "age")).isNaN();
      assertThat(lastBackup(entities, "a")).isEmpty();

      tools.set("a", backups);
      restartAll(entities);
      for (String id : cluster.names()) {
        assertThat(meter(id, "age")).isBetween(10.0, 20.0);
        assertThat(meter(id, "awaited")).isNaN();
      }

      tools.set("b", backups);
      assertThat(cluster.names()).allMatch(id -> meter(id, "age") < 3);
    }
  }

  @Test
  void with_default_settings_even_a_node_that_was_down_during_the_last_backup_shows_its_time() {
    try (SimulatedEntities entities = SimulatedEntities.start(KIT)) {
      ApplicationCluster cluster = entities.cluster();
      OfflineTools tools = new OfflineTools(cluster, work);
      cluster.names().forEach(entities::awaitReady);
      tools.set("a", backups);
      cluster.crash("c");
      BackupSet missed = tools.set("a", backups);
      cluster.start("c");
      entities.awaitReady("c");
      // A simulated node answers admin requests only after its JournalAdmin extension is loaded.
      cluster.names().forEach(id -> cluster.on(id, JournalAdmin::get));
      assertThat(lastBackup(entities, "c")).contains(missed.time());
    }
  }

  @Test
  void the_age_gauge_grows_even_if_a_set_is_dated_in_the_future() {
    try (SimulatedEntities entities = SimulatedEntities.start(watched)) {
      ApplicationCluster cluster = entities.cluster();
      cluster.names().forEach(entities::awaitReady);
      cluster.machine("a").setTimeOfDayError(Duration.ofDays(30));
      new OfflineTools(cluster, work).set("a", backups);
      cluster.elapse(A_WHILE);
      assertThat(cluster.names())
          .allSatisfy(id -> assertThat(meter(id, "age")).isBetween(10.0, 20.0));
    }
  }

  @Test
  void a_node_with_a_full_disk_still_updates_the_age_gauge() {
    try (SimulatedEntities entities = SimulatedEntities.start(watched)) {
      ApplicationCluster cluster = entities.cluster();
      cluster.names().forEach(entities::awaitReady);
      cluster.crash("c");
      cluster.elapse(A_WHILE); // Meanwhile the other nodes take over the leadership.
      cluster.start("c");
      entities.awaitReady("c");
      cluster.machine("c").disk().setUsable(0);
      new OfflineTools(cluster, work).set("a", backups);
      assertThat(cluster.machine("c").disk().refusedWrites()).isPositive();
      assertThat(meter("c", "age")).isLessThan(10);
    }
  }

  @Test
  void failed_and_incomplete_sets_do_not_count_as_fetched() {
    try (SimulatedEntities entities = SimulatedEntities.start(watched)) {
      ApplicationCluster cluster = entities.cluster();
      OfflineTools tools = new OfflineTools(cluster, work);
      cluster.names().forEach(entities::awaitReady);
      cluster.crash("b");
      cluster.crash("c");
      assertThatThrownBy(() -> tools.set("a", backups))
          .hasStackTraceContaining("no leader answers");
      var stale = tools.beginSet("a", "a", backups, Tolerance.ALL_GROUPS, new BackupProgress());
      assertThat(entities.await(stale).set().isComplete()).isFalse();
      assertThat(meter("a", "age")).isNaN();
    }
  }

  @Test
  void scheduled_sets_do_not_count_as_fetched() {
    try (SimulatedEntities entities =
        SimulatedEntities.start(watched.config(schedule(backups, "1 s")))) {
      entities
          .cluster()
          .await("two sets", SimulatedEntities.LIMIT, () -> setsIn(backups).size() > 1);
      assertThat(meter("a", "age")).isNaN();
    }
  }

  @Test
  void the_member_logs_that_its_data_was_fetched() throws ClassNotFoundException {
    try (SimulatedEntities entities = SimulatedEntities.start(KIT.processes(1))) {
      entities.awaitReady("a");
      Runnable fetch = () -> new OfflineTools(entities.cluster(), work).set("a", backups);
      assertThat(Warnings.withInfo(Class.forName("io.pekkoraft.host.Backups"), fetch))
          .anyMatch(line -> line.startsWith("journal: this member hands out a backup"));
    }
  }
}
