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

/** The files for Kubernetes set what a node reads. {@code KubernetesIT} has a server check them. */
class KubernetesFileTest {
  private static final Path FILES = Path.of("../docs/operations");
  private static final Pattern VARIABLE =
      Pattern.compile("name: ([A-Z_]+), (?:value: \"?([^ }\"]+)|valueFrom: .*metadata.name)");

  /** Returns the environment that a manifest gives to one of its pods. */
  private static Map<String, String> variables(String manifest, String pod) throws IOException {
    Map<String, String> variables = new HashMap<>();
    Matcher found = VARIABLE.matcher(Files.readString(FILES.resolve(manifest)));
    while (found.find()) {
      variables.put(found.group(1), found.group(2) == null ? pod : found.group(2));
    }
    return variables;
  }

  @Test
  void a_node_knows_all_variables_that_it_is_given() throws IOException {
    Map<String, String> variables = variables("kubernetes.yaml", "raft-2");
    assertThat(variables).hasSizeGreaterThan(6);
    Config node = Environment.read(variables).getConfig("pekko-raft.node");
    assertThat(node.getList("members")).hasSize(3);
    assertThat(node.getString("id")).isEqualTo("raft-2");
    assertThat(node.entrySet()).hasSize(variables.size());
  }

  @Test
  void the_first_three_pods_of_the_application_are_members_and_the_fourth_is_a_client()
      throws IOException {
    Config third = application("shop-2");
    assertThat(NodeConfiguration.of(third).self())
        .isNotNull()
        .extracting(NodeConfiguration.ListedMember::host)
        .isEqualTo(third.getString("pekko.remote.artery.canonical.hostname"));
    assertThat(NodeConfiguration.of(application("shop-3")).self()).isNull();
  }

  private static Config application(String pod) throws IOException {
    String page = Files.readString(FILES.resolve("kubernetes.md"));
    return ConfigFactory.parseString(page.split("```hocon", -1)[1].split("```", -1)[0])
        .withFallback(ConfigFactory.parseMap(variables("kubernetes-application.yaml", pod)))
        .withFallback(ConfigFactory.defaultReferenceUnresolved())
        .resolve();
  }
}
