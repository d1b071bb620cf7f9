package io.pekkoraft.cluster;

import static java.util.concurrent.TimeUnit.NANOSECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.pekkoraft.metrics.RaftMetrics;
import io.pekkoraft.testing.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RaftMetricsTest {
  @TempDir Path directory;

  private static RaftMember start(ActorSystem<?> system, MeterRegistry registry) {
    // docs: begin metrics
    RaftMetrics.bind(system, registry); // io.pekkoraft.metrics
    // docs: end
    return PekkoRaft.get(system).start("counter", new Counter());
  }

  /** Over all that have the tags. */
  private static double sum(MeterRegistry registry, String name) {
    return registry.find("pekko.raft." + name).gauges().stream().mapToDouble(Gauge::value).sum();
  }

  private static boolean isTimed(MeterRegistry registry, String stage) {
    return registry.find("pekko.raft.command").tag("stage", stage).timers().stream()
        .anyMatch(timer -> timer.count() > 0);
  }

  /** As Prometheus has them. */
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

  @Test
  void what_members_do_is_measured() throws IOException {
    PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    try (Systems systems = new Systems(directory, "a", "b")) {
      String schedule =
          "pekko-raft.backup { every = 1 hour, directory = \"%s\" }"
              .formatted(Files.createDirectory(directory.resolve("backups")));
      RaftMember counter = start(systems.start("a", schedule), registry);
      start(systems.start("b", schedule), registry);
      Systems.count(counter, "one");
      Systems.await(
          "one leads, and knows that the other has all",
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
          .allSatisfy(
              meter ->
                  assertThat(meter.getId().getTag("cluster"))
                      .as(meter.getId().getName())
                      .isEqualTo("pekko-raft"));
      assertThat(registry.scrape())
          .contains(namesIn("docs/operations/grafana.json"))
          .contains(namesIn("docs/operations/alerts.yaml"));
    }
  }
}
