package io.pekkoraft.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.admin.files.TokenFile;
import io.pekkoraft.bootstrap.Main;
import io.pekkoraft.testing.Program;
import io.pekkoraft.testing.RunningProgram;
import io.pekkoraft.testing.Waiting;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three node processes serve a {@link Crowd} of demanding HTTP clients for {@code
 * -Draft.clients.seconds} seconds (30 by default). No node may exit, and afterwards each node must
 * have every key whose write was confirmed. If the test fails, the nodes' logs are kept. On a small
 * machine {@code -Draft.clients.nodes=1} puts more load on one node.
 */
@Tag("extended")
@Tag("load")
@Timeout(value = 2, unit = TimeUnit.HOURS)
class DemandingClientsIT {
  private static final Duration TIME = Duration.ofSeconds(Long.getLong("raft.clients.seconds", 30));
  private static final Duration RETRY_TIMEOUT = Duration.ofMinutes(2);
  private static final List<String> IDS =
      List.of("a", "b", "c").subList(0, Integer.getInteger("raft.clients.nodes", 3));

  private final List<RunningProgram> nodes = new ArrayList<>();

  @Test
  void nodes_with_128_mib_of_heap_survive_many_demanding_clients(
      @TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory) throws Exception {
    serveCrowd("-Xmx128m", directory);
  }

  @Test
  void nodes_with_512_mib_of_heap_survive_many_demanding_clients(
      @TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory) throws Exception {
    serveCrowd("-Xmx512m", directory);
  }

  @Test
  void idle_clients_slow_headers_and_watches_do_not_block_other_requests(
      @TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory) throws Exception {
    List<Integer> ports = freePorts(2);
    int port = ports.get(1);
    List<Socket> held = new ArrayList<>();
    nodes.add(start("a", "a@127.0.0.1:" + ports.get(0) + "/" + port, "-Xmx128m", directory));
    try {
      await(port, "POST /locks/l?owner=me&ttl=10m", 200, directory);
      for (int i = 0; i < 600; i++) {
        Crowd.occupy(port, i, held);
      }
      long start = System.nanoTime();
      await(port, "GET /health", 200, directory);
      await(port, "GET /why", 200, directory);
      await(port, "GET /kv/first", 404, directory);
      await(port, "DELETE /kv/first", 204, directory);
      await(port, "DELETE /locks/l?owner=me", 204, directory);
      assertThat(Duration.ofNanos(System.nanoTime() - start))
          .as("the requests are answered before idle connections time out")
          .isLessThan(Duration.ofSeconds(60));
    } finally {
      nodes.get(0).close();
      for (Socket socket : held) {
        socket.close();
      }
    }
  }

  private void serveCrowd(String heap, Path directory) throws Exception {
    List<Integer> ports = freePorts(2 * IDS.size());
    List<Integer> httpPorts = ports.subList(IDS.size(), ports.size());
    String members =
        IntStream.range(0, IDS.size())
            .mapToObj(i -> IDS.get(i) + "@127.0.0.1:" + ports.get(i) + "/" + httpPorts.get(i))
            .collect(Collectors.joining(","));
    try {
      for (String id : IDS) {
        nodes.add(start(id, members, heap, directory));
      }
      httpPorts.forEach(port -> await(port, "PUT /kv/first", 204, directory));
      Map<Integer, String> tokens = new HashMap<>();
      for (int i = 0; i < IDS.size(); i++) {
        tokens.put(httpPorts.get(i), TokenFile.read(directory.resolve(IDS.get(i) + "/http-token")));
      }
      Crowd crowd = new Crowd(httpPorts, tokens);
      crowd.run(
          TIME,
          CompletableFuture.anyOf(
              nodes.stream().map(RunningProgram::onExit).toArray(CompletableFuture[]::new)));
      System.out.println(heap + ": answers " + crowd.statuses + ", keys " + crowd.confirmed.size());

      for (int port : httpPorts) {
        crowd.confirmed.forEach((path, size) -> {
          String value = await(port, "GET " + path, 200, directory);
          assertThat(value.equals(Crowd.value(path, size))).as(path).isTrue();
        });
      }
      await(httpPorts.get(0), "DELETE /kv?all=true", 200, directory);
      await(httpPorts.get(0), "DELETE /map/m?all=true", 200, directory);
      httpPorts.forEach(port -> await(port, "PUT /kv/last", 204, directory));
      assertThat(crowd.confirmed).isNotEmpty();
      assertThat(crowd.statuses).containsKeys(400, 413, 503).doesNotContainKey(500);
    } finally {
      nodes.forEach(RunningProgram::close);
    }
  }

  /** Repeats a request while the node is busy, and returns the body of the expected answer. */
  private String await(int port, String line, int status, Path directory) {
    return Waiting.await(line)
        .atMost(RETRY_TIMEOUT)
        .pollInterval(Duration.ofMillis(200))
        .until(
            () -> {
              assertThat(nodes)
                  .as("the nodes, whose logs are in %s", directory)
                  .allMatch(RunningProgram::isAlive);
              Crowd.Reply reply = Crowd.ask(port, line, "", "");
              assertThat(reply.status()).as("%s: %s", line, reply).isIn(status, 0, 503, 504);
              return reply;
            },
            reply -> reply.status() == status)
        .body();
  }

  private static RunningProgram start(String id, String members, String heap, Path directory) {
    return Program.java(
            Main.class,
            heap,
            "-XX:+UseG1GC",
            "-XX:+ExitOnOutOfMemoryError",
            "-XX:TieredStopAtLevel=1",
            "-Xlog:gc:" + directory.resolve(id + "-gc.log"))
        .variable("PEKKO_RAFT_NODE_ID", id)
        .variable("PEKKO_RAFT_MEMBERS", members)
        .variable("PEKKO_RAFT_DATA_DIR", directory.resolve(id))
        .variable("PEKKO_RAFT_HTTP_CHANGE_MEMBERS", true)
        .variable("PEKKO_RAFT_STOP_WHEN_STDIN_ENDS", true)
        .logTo(directory.resolve(id + ".log"))
        .start();
  }

  private static List<Integer> freePorts(int count) throws IOException {
    List<ServerSocket> sockets = new ArrayList<>();
    try {
      while (sockets.size() < count) {
        sockets.add(new ServerSocket(0, 1, InetAddress.getLoopbackAddress()));
      }
      return sockets.stream().map(ServerSocket::getLocalPort).toList();
    } finally {
      for (ServerSocket socket : sockets) {
        socket.close();
      }
    }
  }
}
