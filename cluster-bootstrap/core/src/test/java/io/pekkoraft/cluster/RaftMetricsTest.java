package io.pekkoraft.cluster;

import static java.util.concurrent.TimeUnit.NANOSECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.pekkoraft.cluster.backup.FetchedBackups;
import io.pekkoraft.metrics.RaftMetrics;
import io.pekkoraft.testing.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class RaftMetricsTest {
  @TempDir Path directory;

  private static RaftMember start(ActorSystem<?> system, MeterRegistry registry) {
    // docs: begin metrics
    RaftMetrics.bind(system, registry); // io.pekkoraft.metrics
    // docs: end
    return PekkoRaft.get(system).start("counter", new Counter());
  }

  /** Returns the sum of all gauges with this name, whatever their tags. */
  private static double sum(MeterRegistry registry, String name) {
    return registry.find("pekko.raft." + name).gauges().stream().mapToDouble(Gauge::value).sum();
  }

  private static boolean isTimed(MeterRegistry registry, String stage) {
    return registry.find("pekko.raft.command").tag("stage", stage).timers().stream()
        .anyMatch(timer -> timer.count() > 0);
  }

  /** Returns the Prometheus metric names that a file mentions. */
  private static List<String> namesIn(String file) throws IOException {
    return Pattern.compile("pekko_raft_\\w+")
        .matcher(Files.readString(Checkout.file(file)))
        .results()
        .map(MatchResult::group)
        .filter(name -> !name.equals("pekko_raft_certificate_expiry_seconds")) // only with TLS
        .filter(name -> !name.startsWith("pekko_raft_journal_")) // only with the journal
        .filter(name -> !name.startsWith("pekko_raft_downing_")) // only in a Cluster
        .distinct()
        .toList();
  }

  @ParameterizedTest
  @ValueSource(strings = {"at-once", "when-used"})
  void a_coordination_group_that_started_before_the_metrics_were_bound_is_measured(String start) {
    MeterRegistry registry = new SimpleMeterRegistry();
    try (Systems systems = new Systems(directory, "a")) {
      ActorSystem<?> system = systems.start("a", "pekko-raft.coordination.start = " + start);
      PekkoRaft.get(system).session();
      RaftMember member = PekkoRaft.get(system).group("coordination").orElseThrow();
      Systems.await("the member leads", () -> member.leadership() != null);
      RaftMetrics.bind(system, registry);
      assertThat(registry.find("pekko.raft.alarms").tag("group", "coordination").counters())
          .hasSize(1);
      Systems.await("the meter shows that the member leads", () -> sum(registry, "leads") == 1);
    }
  }

  @Test
  void a_damaged_record_of_the_last_backup_is_treated_as_missing() throws IOException {
    String hourly = "pekko-raft.backup.fetched-every = 1 hour";
    MeterRegistry registry = new SimpleMeterRegistry();
    try (Systems systems = new Systems(directory, "a")) {
      PekkoRaft.get(systems.start("a", hourly));
      systems.kill("a");
      Path file = systems.data("a").resolve("LAST-BACKUP");
      Files.writeString(file, Files.readString(file).replace("awaited", "fetched"));
      start(systems.start("a", hourly), registry);
      assertThat(sum(registry, "backup.fetched.age")).isNaN();
      assertThat(sum(registry, "backup.fetched.awaited")).isFinite();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"0", "-1 hour", "999 ms", "hourly"})
  void an_invalid_value_of_backup_fetched_every_is_refused(String value) {
    String key = "pekko-raft.backup.fetched-every";
    assertThatThrownBy(
            () -> FetchedBackups.interval(ConfigFactory.parseString(key + " = " + value)))
        .isInstanceOf(OperatorException.class)
        .hasMessageContaining(key);
  }

  @Test
  void the_activity_of_members_is_measured() throws IOException {
    PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    try (Systems systems = new Systems(directory, "a", "b")) {
      String schedule =
          "pekko-raft.backup { every = 1 hour, fetched-every = 1 day, directory = \"%s\" }"
              .formatted(Files.createDirectory(directory.resolve("backups")));
      RaftMember counter = start(systems.start("a", schedule), registry);
      start(systems.start("b", schedule), registry);
      Systems.count(counter, "one");
      Systems.await(
          "the leader reports that the follower has caught up",
          () ->
              sum(registry, "leads") == 1
                  && sum(registry, "member.answers") == 2
                  && sum(registry, "member.lacks") == 0);
      Systems.count(counter, "two");
      Systems.await(
          "a command is timed",
          () -> isTimed(registry, "applied") && isTimed(registry, "answered"));
      assertThat(registry.find("pekko.raft.elections").tag("reason", "start").counters())
          .anyMatch(elections -> elections.count() > 0);
      assertThat(sum(registry, "disk.free")).isPositive();
      assertThat(sum(registry, "index.applied")).isGreaterThan(1);
      assertThat(registry.find("pekko.raft.role.changes").tag("to", "leader").counters())
          .isNotEmpty();
      assertThat(registry.get("pekko.raft.log.flushes").functionTimer().count()).isGreaterThan(1);
      assertThat(registry.get("pekko.raft.log.flushes").functionTimer().totalTime(NANOSECONDS))
          .isPositive();
      assertThat(registry.getMeters())
          .filteredOn(meter -> !meter.getId().getName().equals("pekko.raft.build.info"))
          .allSatisfy(meter ->
              assertThat(meter.getId().getTag("cluster"))
                  .as(meter.getId().getName())
                  .isEqualTo("pekko-raft"));
      assertThat(registry.scrape())
          .contains(namesIn("docs/operations/grafana.json"))
          .contains(namesIn("docs/operations/alerts.yaml"));
    }
  }
}
