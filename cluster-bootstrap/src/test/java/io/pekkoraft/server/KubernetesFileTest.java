package io.pekkoraft.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.pekkoraft.cluster.config.NodeConfiguration;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that the Kubernetes manifests match the settings that a node reads, and have the same
 * protections. {@code KubernetesIT} validates them against a Kubernetes server.
 */
class KubernetesFileTest {
  private static final Path FILES = Path.of("../docs/operations");
  private static final Path CARTS = Path.of("../examples/carts");
  private static final Pattern VARIABLE =
      Pattern.compile(
          "name: ([A-Z_]+), (?:value: \"?([^ }\"]+)|valueFrom: .*(?:fieldPath|key): (\\S+))");

  /** Returns the environment that a manifest gives to one of its pods. */
  private static Map<String, String> variables(Path manifest, String pod) throws IOException {
    Map<String, String> variables = new HashMap<>();
    Map<String, String> fields =
        Map.of("metadata.name", pod, "metadata.namespace", "shop", "status.podIP", "127.0.0.1");
    Matcher found = VARIABLE.matcher(Files.readString(manifest));
    while (found.find()) {
      variables.put(
          found.group(1),
          found.group(2) == null ? fields.getOrDefault(found.group(3), "secret") : found.group(2));
    }
    return variables;
  }

  @Test
  void a_node_recognizes_every_environment_variable_in_the_manifest() throws IOException {
    Map<String, String> variables = variables(FILES.resolve("kubernetes.yaml"), "raft-2");
    assertThat(variables.remove(Environment.FILE)).isEqualTo("/etc/raft/raft.conf");
    assertThat(variables.keySet()).allMatch(Environment::isKnown);
    variables.remove("PEKKO_RAFT_SECRET"); // has no setting
    assertThat(variables).hasSizeGreaterThan(6);
    Config node = Environment.read(variables).getConfig("pekko-raft.node");
    assertThat(node.getList("members")).hasSize(3);
    assertThat(node.getString("id")).isEqualTo("raft-2");
    assertThat(node.entrySet()).hasSize(variables.size());
  }

  @Test
  void the_first_three_pods_of_the_application_are_members_and_the_fourth_is_a_client()
      throws IOException {
    assertThat(NodeConfiguration.of(application("carts-2")).self()).isNotNull();
    assertThat(NodeConfiguration.of(application("carts-3")).self()).isNull();
  }

  @Test
  void the_manifest_has_the_ports_and_the_volumes_of_the_application() throws IOException {
    Config pod = application("carts-0");
    assertThat(Files.readString(CARTS.resolve("kubernetes.yaml")))
        .contains(
            "remoting, containerPort: " + pod.getInt("pekko.remote.artery.canonical.port"),
            "http, containerPort: " + pod.getInt("carts.http.port"),
            "data, mountPath: " + Path.of(pod.getString("pekko-raft.node.data-dir")).getParent());
  }

  @ParameterizedTest
  @ValueSource(strings = {"carts", "raft"})
  void a_manifest_keeps_a_majority_through_rollouts_and_evictions(String name) throws IOException {
    assertThat(object(name, "StatefulSet"))
        .contains(
            "podManagementPolicy: Parallel",
            "updateStrategy: { type: OnDelete, rollingUpdate: null }",
            "minReadySeconds: 10",
            "terminationGracePeriodSeconds: 60",
            "preStop:",
            "topologyKey: kubernetes.io/hostname",
            "startupProbe: { httpGet: { path: /alive,",
            "livenessProbe: { httpGet: { path: /alive,",
            "readinessProbe: { httpGet: { path: /ready,",
            "accessModes: [ReadWriteOncePod]",
            "prometheus.io/scrape: \"true\"")
        .doesNotContain("persistentVolumeClaimRetentionPolicy");
    assertThat(object(name, "PodDisruptionBudget"))
        .contains("maxUnavailable: 1", "matchLabels: { app: " + name + " }");
    assertThat(settings(name).getBoolean("pekko-raft.node.join")).isTrue();
  }

  @ParameterizedTest
  @ValueSource(strings = {"carts", "raft"})
  void a_manifest_lets_only_its_own_restricted_pods_use_remoting_and_only_with_the_secret(
      String name) throws IOException {
    assertThat(object(name, "StatefulSet")).doesNotContain("TRUST_NETWORK", "AUTO_INIT");
    for (String kind : List.of("StatefulSet", "CronJob")) {
      assertThat(object(name, kind))
          .contains(
              "PEKKO_RAFT_SECRET, valueFrom: { secretKeyRef: { name: %s-secret, key: secret } }"
                  .formatted(name),
              "runAsNonRoot: true",
              "seccompProfile: { type: RuntimeDefault }",
              "allowPrivilegeEscalation: false",
              "readOnlyRootFilesystem: true",
              "capabilities: { drop: [ALL] }")
          .containsPattern("memory: (\\w+) }, limits: \\{ memory: \\1 }");
    }
    assertThat(object(name, "NetworkPolicy").lines().map(String::strip))
        .contains("podSelector: { matchLabels: { app: " + name + " } }")
        .filteredOn(line -> line.startsWith("- "))
        .containsExactly(
            "- { from: [{ podSelector: { matchExpressions: [{ key: app, operator: In, values: [%s, %s-backup] }] } }] }"
                .formatted(name, name),
            "- { ports: [{ port: 8080 }] }");
  }

  @ParameterizedTest
  @ValueSource(strings = {"carts", "raft"})
  void a_manifest_takes_a_backup_as_often_as_the_alert_expects(String name) throws IOException {
    assertThat(object(name, "CronJob"))
        .contains("schedule: \"0 * * * *\"", "labels: { app: " + name + "-backup }", "raft backup");
    assertThat(settings(name).getDuration("pekko-raft.backup.fetched-every")).hasHours(1);
  }

  /** Returns the first object of a kind in the manifest of the carts or of the servers. */
  private static String object(String name, String kind) throws IOException {
    Path manifest = (name.equals("carts") ? CARTS : FILES).resolve("kubernetes.yaml");
    return Stream.of(Files.readString(manifest).split("---\n", -1))
        .filter(object -> object.contains("\nkind: " + kind + "\n"))
        .findFirst()
        .orElseThrow(() -> new AssertionError(manifest + " has no " + kind));
  }

  private static Config settings(String name) throws IOException {
    return name.equals("carts") ? application("carts-0") : server("raft-0");
  }

  private static Config server(String pod) throws IOException {
    Map<String, String> variables = variables(FILES.resolve("kubernetes.yaml"), pod);
    String file = object("raft", "ConfigMap").replaceFirst("(?s).*raft.conf: \\|", "");
    return Environment.read(variables)
        .withFallback(ConfigFactory.parseString(file))
        .withFallback(ConfigFactory.parseMap(variables))
        .resolve();
  }

  private static Config application(String pod) throws IOException {
    Path resources = CARTS.resolve("src/main/resources");
    return ConfigFactory.parseFile(resources.resolve("kubernetes.conf").toFile())
        .withFallback(ConfigFactory.parseFile(resources.resolve("application.conf").toFile()))
        .withFallback(ConfigFactory.parseMap(variables(CARTS.resolve("kubernetes.yaml"), pod)))
        .withFallback(ConfigFactory.defaultReferenceUnresolved())
        .resolve();
  }
}
