package io.pekkoraft.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.cluster.FreePorts;
import io.pekkoraft.persistence.file.DirectoryStorage;
import io.pekkoraft.server.demo.RunClusterCommand;
import io.pekkoraft.testing.RunningProgram;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the checks that {@code bin/run-cluster} makes before it starts or deletes anything. */
@Tag("slow")
class LocalClusterTest {
  private static final int WRONG_USE = 2;

  @TempDir Path data;

  @Test
  void nothing_is_wiped_while_a_data_directory_is_in_use() throws Exception {
    for (String id : List.of("a", "b")) {
      Files.writeString(Files.createDirectory(data.resolve(id)).resolve("IDENTITY"), id);
    }
    try (DirectoryStorage held = DirectoryStorage.open(data.resolve("b"))) {
      List<Integer> free = FreePorts.take(2);
      assertThat(refusal(free.get(0), free.get(1))).contains(held.describe());
    }
    assertThat(data.resolve("a/IDENTITY")).exists();
    assertThat(data.resolve("b/IDENTITY")).exists();
  }

  @Test
  void nothing_is_started_if_a_port_is_in_use() throws Exception {
    int free = FreePorts.take();
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      assertThat(refusal(taken.getLocalPort(), free))
          .contains("port " + taken.getLocalPort())
          .contains("--data DIR --port PORT --http-port PORT");
    }
    assertThat(data).isEmptyDirectory();
  }

  private String refusal(int port, int httpPort) throws IOException, InterruptedException {
    try (RunningProgram cluster =
        Tool.start(
            RunClusterCommand.class,
            "--fresh",
            "--nodes",
            1,
            "--data",
            data,
            "--port",
            port,
            "--http-port",
            httpPort)) {
      assertThat(cluster.awaitEnd()).as(cluster.output()).isEqualTo(WRONG_USE);
      assertThat(cluster.output()).startsWith("run-cluster: nothing was started or deleted");
      return cluster.output();
    }
  }
}
