package io.pekkoraft.simulated;

import static io.pekkoraft.simulated.ManyGroups.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.pekkoraft.api.RaftHealth;
import io.pekkoraft.bootstrap.page.StatusPage;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.metrics.RaftMetrics;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.apache.pekko.http.javadsl.model.HttpEntity;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.slf4j.LoggerFactory;

/**
 * Tests the logging, status page, health and metrics of many groups. {@code -Draft.groups=1000}
 * runs it with 1,000 groups instead of 40.
 */
@ExtendWith(QuietLog.class)
@Tag("slow")
class ManyGroupsOutputTest {
  private static final int GROUPS = Integer.getInteger("raft.groups", 40);
  private static final Duration PERIOD = Duration.ofSeconds(11);

  /** Returns the lines logged during a start, a crash and a shutdown. */
  private static List<String> logOf(int count, String config) {
    Logger logger = (Logger) LoggerFactory.getLogger("io.pekkoraft");
    ListAppender<ILoggingEvent> log = new ListAppender<>();
    log.start();
    logger.addAppender(log);
    logger.setAdditive(false);
    logger.setLevel(Level.INFO);
    try (ManyGroups groups = new ManyGroups(count, config, system -> {})) {
      groups.cluster.elapse(PERIOD);
      groups.cluster.crash("c");
      groups.cluster.elapse(PERIOD);
      groups.cluster.terminate("b");
      groups.cluster.elapse(Duration.ofSeconds(1));
      return log.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
    } finally {
      logger.detachAppender(log);
      logger.setAdditive(true);
      logger.setLevel(null);
    }
  }

  @Test
  void the_logging_output_does_not_grow_with_the_number_of_groups() {
    List<String> lines = logOf(GROUPS, "pekko-raft.max-logged-groups = 1");
    assertThat(lines)
        .hasSizeLessThan(100)
        .allMatch(line -> line.length() < 600)
        .anyMatch(line -> line.contains("more lines of " + (GROUPS - 1) + " groups (g"));
  }

  @Test
  void all_groups_log_everything_by_default() {
    assertThat(logOf(12, "")).isNotEmpty().noneMatch(line -> line.contains("max-logged-groups"));
  }

  @Test
  void a_status_page_for_all_groups_includes_the_built_in_groups() {
    String config =
        """
        include classpath("pekko-raft-journal.conf")
        pekko-raft.journal.replicas = 3
        pekko-raft.coordination.start = at-once
        """;
    try (ManyGroups groups = new ManyGroups(1, config, system -> {})) {
      HttpResponse page =
          groups.ask(
              "a",
              system ->
                  StatusPage.of(system, PekkoRaft.get(system)::groupNames)
                      .handle(HttpRequest.create("/?groups")));
      assertThat(((HttpEntity.Strict) page.entity()).getData().utf8String())
          .contains("\"name\":\"g0\"", "\"name\":\"journal\"", "\"name\":\"coordination\"")
          .contains("\"name\":\"journal-placement\"");
    }
  }

  @Test
  void the_health_of_a_process_counts_the_groups_that_are_not_ready() {
    try (ManyGroups groups = new ManyGroups(GROUPS, "", system -> {})) {
      ApplicationCluster cluster = groups.cluster;
      cluster.isolate("a");
      cluster.elapse(Duration.ofSeconds(3));
      RaftHealth health = groups.ask("a", system -> PekkoRaft.get(system).health());
      assertThat(health.alive()).isTrue();
      assertThat(health.ready()).isFalse();
      assertThat(health.reason())
          .startsWith(GROUPS + " of " + GROUPS + " groups are not ready (g0, g1, ")
          .contains(" more). g0: PRE_CANDIDATE")
          .hasSizeLessThan(1000);
    }
  }

  @Test
  void groups_that_are_not_listed_in_metered_groups_share_one_set_of_meters() {
    MeterRegistry registry = new SimpleMeterRegistry();
    try (ManyGroups groups =
        new ManyGroups(
            GROUPS,
            "pekko-raft.metered-groups = [g1]",
            system -> RaftMetrics.bind(system, registry))) {
      ApplicationCluster cluster = groups.cluster;
      cluster.elapse(PERIOD);
      assertThat(
              registry.getMeters().stream()
                  .map(meter -> meter.getId().getTag("group"))
                  .filter(Objects::nonNull))
          .containsOnly("g1", "(other)");
      assertThat(sum(registry, "groups.led")).isEqualTo(GROUPS);
      assertThat(sum(registry, "groups.asleep")).isEqualTo(3 * GROUPS);
      assertThat(sum(registry, "groups", "condition", "healthy")).isEqualTo(3 * GROUPS);

      cluster.isolate("c");
      groups.ask("c", system -> groups.member("c", "g2").stop(LIMIT));
      groups.ask("c", system -> PekkoRaft.get(system).delete("g2", LIMIT));
      cluster.elapse(PERIOD);
      assertThat(sum(registry, "groups", "condition", "degraded")).isEqualTo(GROUPS);
      assertThat(sum(registry, "groups", "condition", "leaderless")).isEqualTo(GROUPS - 1);
      assertThat(registry.find("pekko.raft.alarms").tag("group", "(other)").counters()).hasSize(3);
    }
  }

  private static int sum(MeterRegistry registry, String name, String... tags) {
    return (int)
        registry.get("pekko.raft." + name).tags(tags).gauges().stream()
            .mapToDouble(Gauge::value)
            .sum();
  }
}
