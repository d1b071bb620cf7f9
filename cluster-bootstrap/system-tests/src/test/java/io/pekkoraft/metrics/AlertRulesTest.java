package io.pekkoraft.metrics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.pekkoraft.cluster.Programs;
import io.pekkoraft.testing.Checkout;
import io.pekkoraft.testing.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the Prometheus alerts and the Grafana dashboard that come with the manual. */
class AlertRulesTest {
  private static final Path ALERTS = Checkout.file("docs/operations/alerts.yaml");
  private static final Path DASHBOARD = Checkout.file("docs/operations/grafana.json");
  private static final Path CASES = Path.of("src/test/prometheus/alerts-test.yaml");

  private static List<String> find(String pattern, Path file) throws IOException {
    return Pattern.compile(pattern)
        .matcher(Files.readString(file))
        .results()
        .map(match -> match.group(1))
        .toList();
  }

  /** Needs {@code promtool} on the path, where {@code .ci/run} puts it. */
  @Test
  @Tag("slow")
  void the_alerts_fire_when_they_should() {
    Optional<Path> promtool = Programs.find("promtool");
    assumeTrue(promtool.isPresent(), "promtool is not on the path");
    Program.Ended tested = Program.of(promtool.get(), "test", "rules", CASES).run();
    assertThat(tested.exitCode()).as(tested.output()).isZero();
  }

  @Test
  void every_alert_has_a_test_case_and_is_in_the_manual() throws IOException {
    List<String> alerts = find("- alert: (\\w+)", ALERTS);
    assertThat(find("alertname: (\\w+)", CASES)).hasSameElementsAs(alerts);
    assertThat(find("`(Raft\\w+)`", Checkout.file("docs/operations/metrics.md")))
        .containsAll(alerts);
  }

  @Test
  void for_every_alert_the_dashboard_shows_a_metric_that_the_alert_uses() throws IOException {
    List<String> shown = find("(pekko_raft_\\w+)", DASHBOARD);
    assertThat(find("(?s)expr:(.*?)labels:", ALERTS))
        .isNotEmpty()
        .filteredOn(rule -> !rule.contains("_has_leader")) // the dashboard counts leaders instead
        .filteredOn(rule -> !rule.contains("_certificate_")) // no cluster tag, so it has no panel
        .allMatch(rule -> shown.stream().anyMatch(rule::contains));
  }

  @Test
  void every_panel_shows_only_the_selected_cluster() throws IOException {
    List<String> expressions = find("\"expr\": \"(.*)\"", DASHBOARD);
    assertThat(expressions).isNotEmpty();
    for (String expression : expressions) {
      assertThat(expression.replace("\\", ""))
          .doesNotContainPattern(
              "pekko_raft_\\w++(?!\\{job=\"\\$job\", namespace=\"\\$namespace\","
                  + " cluster=\"\\$cluster\")");
    }
  }

  @Test
  void no_alert_mixes_the_series_of_different_clusters() throws IOException {
    assertThat(find("\\b(?:by|on) \\((.*?)\\)", ALERTS))
        .isNotEmpty()
        .allMatch(labels -> labels.startsWith("job, namespace, cluster"));
  }
}
