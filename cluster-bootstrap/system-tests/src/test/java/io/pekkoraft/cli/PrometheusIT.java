package io.pekkoraft.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.pekkoraft.cli.admin.NodeClient;
import io.pekkoraft.cluster.FreePorts;
import io.pekkoraft.testing.Checkout;
import io.pekkoraft.testing.Program;
import io.pekkoraft.testing.RunningProgram;
import io.pekkoraft.testing.Waiting;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the manual's dashboard queries and alert rules on a Prometheus server. {@code
 * -Draft.prometheus=DIR} names the directory with {@code prometheus}.
 */
@Tag("extended")
@EnabledIfSystemProperty(named = "raft.prometheus", matches = ".+")
@Tag("machine")
class PrometheusIT {
  private static final Path PROGRAMS = Path.of(System.getProperty("raft.prometheus", ""));
  private static final Path ALERTS = Checkout.file("docs/operations/alerts.yaml");
  private static final Config DASHBOARD =
      ConfigFactory.parseFile(Checkout.file("docs/operations/grafana.json").toFile());
  private static final HttpClient HTTP = HttpClient.newHttpClient();

  private final int port = FreePorts.take();
  private volatile boolean writes = true;

  @TempDir Path home;

  @Test
  void the_dashboard_shows_what_happens_to_a_group() throws Exception {
    try (ProcessGroup group = new ProcessGroup(home)) {
      Files.writeString(
          group.configuration(),
          "pekko-raft.retained-log-bytes = 256 KiB\n",
          StandardOpenOption.APPEND);
      for (String id : ProcessGroup.IDS) {
        group.start(id);
      }
      String leader = group.awaitLeader();
      RunningProgram prometheus = startPrometheus(group);
      CompletableFuture<Void> load = CompletableFuture.runAsync(() -> write(group));
      try {
        awaitAny("pekko_raft_term");
        for (Config panel : DASHBOARD.getConfigList("panels")) {
          if (panel.hasPath(
              "targets")) { // The panels of features that these nodes lack are nested in collapsed
            // rows, which have no targets.
            await(panel.getString("title"), values -> !values.isEmpty());
          }
        }
        await("Leaders of each group", List.of(1.0)::equals);
        await("Commands committed a second", values -> values.get(0) > 0);
        await("Members that are not well", List.of(0.0, 0.0, 0.0)::equals);
        await("Members that do not answer their leader", values -> !values.contains(1.0));

        String follower = ProcessGroup.IDS.get(leader.equals("a") ? 1 : 0);
        group.kill(follower);
        await("Members that do not answer their leader", values -> values.contains(1.0));
        await("Entries that members lack", values -> values.stream().anyMatch(lack -> lack > 20));
        group.start(follower);
        awaitAny("pekko_raft_snapshot_seconds_count{way='received'} > 0");
        await("Members that do not answer their leader", values -> !values.contains(1.0));

        group.kill(leader);
        await("Changes of leader in 5 minutes", values -> values.get(0) > 0);
        group.kill(group.awaitLeader());
        await("Leaders of each group", List.of(0.0)::equals);
        await("Members that are not well", List.of(1.0)::equals);
        await("Requests that failed a second", values -> values.stream().anyMatch(all -> all > 0));
        awaitAny("ALERTS{alertname='RaftNoLeader'}");
      } finally {
        writes = false;
        load.join();
        prometheus.close();
      }
    }
  }

  private RunningProgram startPrometheus(ProcessGroup group) throws IOException {
    List<String> nodes = group.clients().stream().map(NodeClient::address).toList();
    Files.writeString(
        home.resolve("prometheus.yml"),
        """
        global: { scrape_interval: 2s, evaluation_interval: 2s }
        rule_files: [ %s ]
        scrape_configs: [ { job_name: raft, static_configs: [ { targets: [ "%s" ] } ] } ]
        """
            .formatted(ALERTS, String.join("\", \"", nodes)));
    return Program.of(
            PROGRAMS.resolve("prometheus"),
            "--config.file=prometheus.yml", // Debian's build has different default paths
            "--storage.tsdb.path=series",
            "--web.listen-address=127.0.0.1:" + port)
        .in(home)
        .logTo(home.resolve("prometheus.log"))
        .start();
  }

  /** Overwrites the same keys, so that the log grows but the state does not. */
  private void write(ProcessGroup group) {
    Map<String, byte[]> pairs = new HashMap<>();
    for (int key = 0; key < 50; key++) {
      pairs.put("key" + key, new byte[1024]);
    }
    while (writes) {
      for (NodeClient node : group.clients()) {
        node.putAll(pairs).handle((answer, failure) -> "").join();
      }
    }
  }

  private void await(String title, Predicate<List<Double>> expected) {
    Config panel =
        DASHBOARD.getConfigList("panels").stream()
            .filter(any -> any.getString("title").equals(title))
            .findFirst()
            .orElseThrow();
    List<Double> values = new ArrayList<>();
    Waiting.until(
        title,
        () -> {
          values.clear();
          for (Config target : panel.getConfigList("targets")) {
            values.addAll(ask(withVariables(target.getString("expr"))));
          }
          return !values.isEmpty() && expected.test(values);
        },
        () -> values);
  }

  private void awaitAny(String expression) {
    Waiting.until(expression, () -> !ask(expression).isEmpty(), () -> "nothing");
  }

  /** Substitutes the variables as Grafana does when all groups are selected. */
  private String withVariables(String expression) {
    Config variable =
        DASHBOARD.getConfigList("templating.list").stream()
            .filter(any -> any.getString("name").equals("group"))
            .findFirst()
            .orElseThrow();
    assertThat(variable.getString("query"))
        .matches("label_values\\(pekko_raft_term\\{.*}, group\\)");
    List<String> groups =
        get("label/group/values?match[]=", "pekko_raft_term").getStringList("data");
    List<String> clusters =
        get("label/cluster/values?match[]=", "pekko_raft_term").getStringList("data");
    return expression
        .replace("$job", "raft")
        .replace("$namespace", "")
        .replace("$cluster", clusters.get(0))
        .replace("$group", "(" + String.join("|", groups) + ")")
        .replace("$__rate_interval", "8s");
  }

  /** Runs a query and returns its values, without NaN. */
  private List<Double> ask(String expression) {
    assertThat(expression).doesNotContain("$");
    return get("query?query=", expression).getConfigList("data.result").stream()
        .map(series -> series.getList("value").get(1).unwrapped().toString())
        .filter(value -> !value.equals("NaN"))
        .map(Double::valueOf)
        .toList();
  }

  private Config get(String path, String parameter) {
    String query =
        path.replace("[]", "%5B%5D") + URLEncoder.encode(parameter, StandardCharsets.UTF_8);
    URI uri = URI.create("http://127.0.0.1:" + port + "/api/v1/" + query);
    try {
      HttpResponse<String> answer =
          HTTP.send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString());
      assertThat(answer.statusCode()).as(parameter + ": " + answer.body()).isIn(200, 503);
      return ConfigFactory.parseString(
          answer.statusCode() == 200 ? answer.body() : "data { result = [] }");
    } catch (IOException notThereYet) {
      return ConfigFactory.parseString("data { result = [] }");
    } catch (InterruptedException interrupted) {
      throw new AssertionError(interrupted);
    }
  }
}
