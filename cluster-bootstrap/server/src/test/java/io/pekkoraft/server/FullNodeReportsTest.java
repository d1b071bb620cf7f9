package io.pekkoraft.server;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.cluster.FreePorts;
import io.pekkoraft.cluster.config.ProductVersion;
import io.pekkoraft.server.kv.KeyValueCommand;
import io.pekkoraft.testing.Waiting;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs a real server with a low connection limit, and checks that every report names the exhausted
 * resource.
 */
@Tag("slow")
class FullNodeReportsTest {
  private static final int CONNECTIONS = 4;
  private static final Duration DEADLINE = Duration.ofSeconds(60);
  private static final String FULL = "all connections are in use (4 of 4)";

  private final HttpClient http = HttpClient.newHttpClient();
  private final int port = FreePorts.take();

  @TempDir Path temp;

  private ServerConfiguration configuration() throws IOException {
    Path file =
        Files.writeString(
            temp.resolve("node.conf"), "pekko.http.server.max-connections = " + CONNECTIONS);
    return ConfigurationLoader.load(
        file,
        Map.of(
            "PEKKO_RAFT_NODE_ID",
            "a",
            "PEKKO_RAFT_DATA_DIR",
            temp.resolve("data").toString(),
            "PEKKO_RAFT_MEMBERS",
            "a@127.0.0.1:" + FreePorts.take() + "/" + port));
  }

  /**
   * Repeats a GET request until the pattern occurs in the response's status code followed by its
   * body, and returns that text.
   */
  private String await(String path, String pattern) {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path)).build();
    return Waiting.await(path + " answers " + pattern)
        .atMost(DEADLINE)
        .until(
            () -> {
              HttpResponse<String> response =
                  http.send(request, HttpResponse.BodyHandlers.ofString());
              return response.statusCode() + " " + response.body();
            },
            Pattern.compile(pattern).asPredicate());
  }

  /** Opens all remaining connections. The test's HTTP client already holds one. */
  private List<Socket> useUpConnections() throws IOException {
    List<Socket> idle = new ArrayList<>();
    for (int i = 1; i < CONNECTIONS; i++) {
      idle.add(new Socket(InetAddress.getLoopbackAddress(), port));
    }
    return idle;
  }

  @Test
  void a_full_node_shows_the_problem_in_every_report_and_stays_ready() throws IOException {
    RunningNode node = RunningNode.start(configuration(), failure -> {});
    try {
      await("/health", "^200 .*\"headline\":\"Healthy\"");
      RaftGroup group = requireNonNull(node.group());
      byte[] put = new KeyValueCommand.Put("key", new byte[1]).toBytes();
      assertThat(group.propose(put, DEADLINE).toCompletableFuture().join())
          .isInstanceOf(Outcome.Committed.class);
      await("/?groups", "\"keys\":1,.*\"writes\":1");
      assertThat(await("/status", "^200"))
          .contains("\"version\":\"" + ProductVersion.get() + "\"", "\"reason\":\"\"");

      List<Socket> idle = useUpConnections();
      assertThat(await("/health", Pattern.quote(FULL)))
          .startsWith("200")
          .contains("a needs attention");
      await("/why", "\"summary\":\"a leads term \\d+: " + Pattern.quote(FULL));
      assertThat(await("/status", Pattern.quote(FULL)))
          .contains("\"connections\":{\"full\":true,\"limit\":4,\"used\":4}");
      await("/?groups", Pattern.quote(FULL));
      await("/metrics", "pekko_raft_well\\{.*} 0");
      await("/metrics", "pekko_raft_queue\\{.*queue=\"connections\"} 4");
      await("/ready", "^200");
      // The new client is refused or replaces an idle connection. The metric counts either case as
      // a refusal.
      try (Socket newcomer = new Socket(InetAddress.getLoopbackAddress(), port)) {
        newcomer
            .getOutputStream()
            .write("GET /kv/key HTTP/1.1\r\nHost: localhost\r\n\r\n".getBytes(US_ASCII));
        assertThat(new String(newcomer.getInputStream().readNBytes(12), US_ASCII))
            .isIn("HTTP/1.1 200", "HTTP/1.1 503");
      }
      await("/metrics", "pekko_raft_http_refused_total\\{.*queue=\"connections\"} [1-9]");

      for (Socket socket : idle) {
        socket.close();
      }
      await("/health", "Healthy");

      group.propose(new byte[] {99}, DEADLINE).toCompletableFuture().join();
      await("/health", "^503 .*\"headline\":\"Stopped: writes fail\"");
    } finally {
      node.stop();
    }
  }
}
