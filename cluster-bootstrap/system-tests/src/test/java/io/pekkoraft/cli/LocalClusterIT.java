package io.pekkoraft.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.bootstrap.Main;
import io.pekkoraft.cli.admin.NodeClient;
import io.pekkoraft.cli.load.LoadCommand;
import io.pekkoraft.cli.local.ClusterFile;
import io.pekkoraft.cluster.FreePorts;
import io.pekkoraft.server.demo.RunClusterCommand;
import io.pekkoraft.testing.RunningProgram;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks the output of {@code bin/run-cluster} against the real state of its nodes. */
@Tag("slow")
class LocalClusterIT {
  private static final int WRONG_USE = 2;

  @TempDir Path data;

  /** Reserves a port without listening on it. */
  private final Socket reservedPort = new Socket();

  private RunningProgram unansweredLoad;

  /**
   * Starts the load tool against a closed port. The tool reports the failure only after a timeout.
   * To save time, it starts before the test, so that the timeout passes while the test runs.
   */
  @BeforeEach
  void startLoadAgainstClosedPort(@TempDir Path other) throws IOException {
    reservedPort.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    int port = reservedPort.getLocalPort();
    Files.writeString(
        other.resolve(ClusterFile.NAME),
        "pekko-raft.node.members = [" + ProcessGroup.entry("a", port, port) + "]");
    unansweredLoad = Tool.start(LoadCommand.class, "--data", other);
  }

  @AfterEach
  void end() throws IOException {
    unansweredLoad.close();
    reservedPort.close();
  }

  @Test
  void run_cluster_leaves_a_manually_restarted_node_running_at_shutdown_and_says_so()
      throws Exception {
    List<Integer> free = FreePorts.take(2);
    try (RunningProgram cluster = runCluster(free)) {
      cluster.awaitOutput("==> leader: a (pid ");
      NodeClient client = new NodeClient("127.0.0.1:" + free.get(1));
      long first = client.status().orElseThrow().pid();
      assertRefused(free, first);

      ProcessHandle.of(first).orElseThrow().destroyForcibly();
      cluster.awaitOutput("Start it again in another terminal: bin/run-node a " + data);
      try (RunningProgram again =
          Tool.start(
              Main.class,
              Map.of(
                  "PEKKO_RAFT_NODE_ID", "a", "PEKKO_RAFT_DATA_DIR", data.resolve("a").toString()),
              "--config",
              data.resolve(ClusterFile.NAME))) {
        again.awaitOutput("node a (pid " + again.pid() + ")");
        cluster.awaitOutput("==> leader: a (pid " + again.pid() + ")");
        cluster.terminate();
        assertThat(cluster.awaitEnd()).as(cluster.output()).isZero();
        assertThat(cluster.output()).contains("still run").endsWith("kill " + again.pid());
        assertRefused(free, again.pid());
        assertThat(client.put("k", new byte[1]).join().statusCode()).isEqualTo(204);
      }
    }
    assertThat(data.resolve("a/IDENTITY")).exists();

    assertThat(unansweredLoad.awaitEnd()).as(unansweredLoad.output()).isEqualTo(WRONG_USE);
    assertThat(unansweredLoad.output()).contains("nobody answers at 127.0.0.1:", "running?");
  }

  @Test
  void the_json_option_prints_each_event_as_an_object() throws Exception {
    List<Integer> free = FreePorts.take(2);
    try (RunningProgram cluster =
        Tool.start(
            RunClusterCommand.class,
            "--json",
            "--nodes",
            1,
            "--data",
            data,
            "--port",
            free.get(0),
            "--http-port",
            free.get(1))) {
      cluster.awaitOutput("{\"event\":\"status\",\"leader\":\"a\"");
      long pid = new NodeClient("127.0.0.1:" + free.get(1)).status().orElseThrow().pid();
      cluster.awaitOutput("\"pid\":" + pid + ",\"role\":\"leader\",\"url\":\"http://127.0.0.1:");
      ProcessHandle.of(pid).orElseThrow().destroyForcibly();
      cluster.awaitOutput("\"event\":\"ended\",\"id\":\"a\"");
      cluster.terminate();
      assertThat(cluster.awaitEnd()).as(cluster.output()).isZero();
      assertThat(cluster.output()).endsWith("{\"event\":\"stopped\"}");
    }
  }

  private void assertRefused(List<Integer> ports, long pid) throws Exception {
    try (RunningProgram second = runCluster(ports)) {
      assertThat(second.awaitEnd()).as(second.output()).isEqualTo(WRONG_USE);
      assertThat(second.output())
          .contains("nothing was started or deleted", data.resolve("a").toString())
          .contains("port " + ports.get(0), "port " + ports.get(1))
          .contains("kill " + pid + "\n");
    }
  }

  private RunningProgram runCluster(List<Integer> ports) throws IOException {
    return Tool.start(
        RunClusterCommand.class,
        "--fresh",
        "--nodes",
        1,
        "--data",
        data,
        "--port",
        ports.get(0),
        "--http-port",
        ports.get(1));
  }
}
