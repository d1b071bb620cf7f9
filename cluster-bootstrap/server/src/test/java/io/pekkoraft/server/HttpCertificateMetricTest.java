package io.pekkoraft.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.cluster.FreePorts;
import io.pekkoraft.testing.Program;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class HttpCertificateMetricTest {
  @TempDir Path temp;

  @Test
  void a_node_with_https_reports_how_long_its_certificate_is_valid() throws Exception {
    String command =
        "openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=node -days 2 -keyout key -out crt";
    Program.of(List.of(command.split(" "))).in(temp).output();

    Map<String, String> variables =
        Map.of(
            "PEKKO_RAFT_NODE_ID", "a",
            "PEKKO_RAFT_DATA_DIR", temp.resolve("data").toString(),
            "PEKKO_RAFT_MEMBERS", "a@127.0.0.1:" + FreePorts.take() + "/" + FreePorts.take(),
            "PEKKO_RAFT_HTTP_CERTIFICATE", temp.resolve("crt").toString(),
            "PEKKO_RAFT_HTTP_KEY", temp.resolve("key").toString());
    RunningNode node = RunningNode.start(ConfigurationLoader.load(null, variables), failure -> {});
    try {
      assertThat(node.metrics().lines())
          .filteredOn(line -> line.startsWith("pekko_raft_certificate_expiry_seconds"))
          .singleElement()
          .matches(line -> line.contains("use=\"http\""))
          .extracting(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
          .matches(seconds -> seconds > 86_400 && seconds <= 2 * 86_400);
    } finally {
      node.stop();
    }
  }
}
