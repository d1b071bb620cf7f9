package io.pekkoraft.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.pekkoraft.cli.load.LoadCommand;
import io.pekkoraft.cli.local.ClusterFile;
import io.pekkoraft.cluster.FreePorts;
import io.pekkoraft.testing.RunningProgram;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * After {@code bin/load} has written its keys, it verifies them on the nodes. This test uses stub
 * HTTP servers to check which nodes it asks.
 */
@Tag("slow")
class LoadFileTest {
  private static final String MEMBERS = "[{\"id\":\"b\"},{\"id\":\"w\"}]";
  private static final String FOLLOWS = "\"role\":\"FOLLOWER\"";

  @TempDir Path data;
  private final List<HttpServer> servers = new ArrayList<>();

  @AfterEach
  void stop() {
    servers.forEach(server -> server.stop(0));
  }

  @Test
  void keys_are_not_verified_on_witnesses_or_removed_nodes() throws Exception {
    int removed = serve("a", FOLLOWS, "[{\"id\":\"a\"},{\"id\":\"b\"}]", 503, "");
    int leader = serve("b", "\"role\":\"LEADER\"", MEMBERS, 200, "key\tbGluZSAx\n");
    int witness = serve("w", FOLLOWS + ",\"witness\":true", MEMBERS, 503, "");
    int removedAndStopped = FreePorts.take();
    int unused = 1;
    Files.writeString(
        data.resolve(ClusterFile.NAME),
        "pekko-raft.node.members = [\n"
            + ProcessGroup.entry("a", unused, removed)
            + ProcessGroup.entry("b", unused, leader)
            + ProcessGroup.entry("c", unused, removedAndStopped)
            + ProcessGroup.entry("w", unused, witness)
            + "]");
    Path keys = Files.writeString(data.resolve("keys"), "key");
    try (RunningProgram load = Tool.start(LoadCommand.class, "--data", data, "--file", keys)) {
      assertThat(load.awaitEnd()).as(load.output()).isZero();
      assertThat(load.output())
          .contains("a: is no member of the group", "c: is no member of the group")
          .contains("w: is a witness")
          .endsWith("OK: all 1 keys are on each of the 1 nodes");
    }
  }

  private int serve(String id, String role, String members, int written, String keys)
      throws IOException {
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    String status =
        "{\"node\":\"%s\",%s,\"term\":1,\"appliedIndex\":9,\"members\":%s}"
            .formatted(id, role, members);
    answer(server, "/status", 200, status);
    answer(server, "/kv", written, "{}");
    answer(server, "/kv-local", 200, keys);
    server.start();
    servers.add(server);
    return server.getAddress().getPort();
  }

  private static void answer(HttpServer server, String path, int code, String body) {
    server.createContext(
        path,
        exchange -> {
          exchange.getRequestBody().readAllBytes();
          exchange.sendResponseHeaders(code, 0);
          exchange.getResponseBody().write(body.getBytes(StandardCharsets.UTF_8));
          exchange.close();
        });
  }
}
