package io.pekkoraft.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The file for Kubernetes sets what a node reads. {@code KubernetesIT} has a server check it. */
class KubernetesFileTest {
  private static final Path FILE = Path.of("../docs/operations/kubernetes.yaml");
  private static final Pattern ENTRY = Pattern.compile("name: (PEKKO_RAFT_\\w+), value: ([^ }]+)");
  private static final Pattern EXPORTED = Pattern.compile("(PEKKO_RAFT_\\w+)=(\\S+)");

  @Test
  void a_node_knows_all_variables_that_it_is_given() throws IOException {
    String file = Files.readString(FILE);
    Map<String, String> variables = new HashMap<>();
    for (Pattern pattern : new Pattern[] {ENTRY, EXPORTED}) {
      Matcher found = pattern.matcher(file);
      while (found.find()) {
        variables.putIfAbsent(
            found.group(1), found.group(2).replace("\"", "").replace("$HOSTNAME", "raft-3"));
      }
    }
    assertThat(variables).hasSizeGreaterThan(6);
    Config node = Environment.read(variables).getConfig("pekko-raft.node");
    assertThat(node.getList("members")).hasSize(3);
    assertThat(node.entrySet()).hasSize(variables.size());
  }
}
