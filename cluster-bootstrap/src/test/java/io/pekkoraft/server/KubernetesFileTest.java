package io.pekkoraft.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.pekkoraft.cluster.config.NodeConfiguration;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/**
 * Checks that the Kubernetes manifests match the settings that a node reads. {@code KubernetesIT}
 * validates them against a Kubernetes server.
 */
class KubernetesFileTest {
  private static final Path FILES = Path.of("../docs/operations");
  private static final Path CARTS = Path.of("examples/carts");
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
            "tls, mountPath: "
                + Path.of(pod.getString("pekko.remote.artery.ssl.config-ssl-engine.key-store"))
                    .getParent(),
            "data, mountPath: " + Path.of(pod.getString("pekko-raft.node.data-dir")).getParent());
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
