package io.pekkoraft.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.cli.admin.NodeClient;
import io.pekkoraft.cli.local.ClusterFile;
import io.pekkoraft.cluster.FreePorts;
import io.pekkoraft.server.demo.DemoJoiningNode;
import io.pekkoraft.server.demo.RunClusterCommand;
import io.pekkoraft.testing.RunningProgram;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * After a member has been replaced, a restart of {@code bin/run-cluster} runs the group's current
 * members rather than its initial ones.
 */
@Tag("extended")
class ReplacedNodeIT {
  @TempDir Path data;

  @Test
  void a_restarted_cluster_runs_the_new_member_and_stops_the_removed_one() throws Exception {
    int port = FreePorts.takeConsecutive(2); // A joining node uses the next port.
    int httpPort = FreePorts.takeConsecutive(2);
    try (RunningProgram cluster = runCluster(port, httpPort)) {
      cluster.awaitOutput("==> leader: a (pid ");
      Map<String, String> environment =
          Map.of(
              "PEKKO_RAFT_NODE_ID", "e",
              "PEKKO_RAFT_DATA_DIR", data.resolve("e").toString(),
              "PEKKO_RAFT_JOIN", "true");
      Path file = data.resolve(ClusterFile.NAME);
      try (RunningProgram joining = Tool.start(DemoJoiningNode.class, environment, file, "e");
          RunningProgram replace =
              Tool.start(RaftCommand.class, "replace", "a", "e", "--data", data)) {
        assertThat(replace.awaitEnd()).as(replace.output() + joining.output()).isZero();
        cluster.awaitOutput("  a no member  e leader");
        ProcessHandle.of(new NodeClient("127.0.0.1:" + httpPort).status().orElseThrow().pid())
            .orElseThrow()
            .destroy();
        cluster.awaitOutput("It is no member of the group");
        joining.terminate();
        assertThat(joining.awaitEnd()).as(joining.output()).isZero();
      }
      cluster.terminate();
      assertThat(cluster.awaitEnd()).as(cluster.output()).isZero();
    }
    try (RunningProgram again = runCluster(port, httpPort)) {
      again.awaitOutput("a is stopped: it was removed from the group before");
      assertThat(again.output())
          .contains("==> leader: e (pid ")
          .contains("hello http://127.0.0.1:" + (httpPort + 1) + "/kv/greeting");
      again.terminate();
      assertThat(again.awaitEnd()).as(again.output()).isZero();
    }
  }

  private RunningProgram runCluster(int port, int httpPort) throws IOException {
    return Tool.start(
        RunClusterCommand.class,
        "--nodes",
        1,
        "--data",
        data,
        "--port",
        port,
        "--http-port",
        httpPort);
  }
}
