package io.pekkoraft.server;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import io.pekkoraft.cli.admin.HttpAdmin;
import io.pekkoraft.cli.admin.NodeClient;
import io.pekkoraft.cluster.FreePorts;
import io.pekkoraft.cluster.OperatorException;
import io.pekkoraft.testing.Waiting;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests what a real node without configured credentials allows. */
@Tag("slow")
class ClosedHttpTest {
  private final int port = FreePorts.take();
  private final int httpPort = FreePorts.take();

  @TempDir Path temp;

  private RunningNode start(String settings) {
    String node =
        """
        pekko-raft.node {
          id = a, data-dir = "%s", %s
          members = [{ id = a, host = 127.0.0.1, port = %d, http-port = %d }]
        }
        """
            .formatted(temp.resolve("a"), settings, port, httpPort);
    return RunningNode.start(ConfigurationLoader.load(ConfigFactory.parseString(node)), why -> {});
  }

  private int status(String line, String headers) throws IOException {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), httpPort)) {
      String request = line + " HTTP/1.1\r\n" + headers + "\r\nConnection: close\r\n\r\n";
      socket.getOutputStream().write(request.getBytes(US_ASCII));
      return Integer.parseInt(
          new String(socket.getInputStream().readAllBytes(), US_ASCII).split(" ", 3)[1]);
    }
  }

  private Path backUp(@Nullable Path tokenFile, String name) throws IOException {
    new HttpAdmin(new NodeClient("localhost:" + httpPort, tokenFile))
        .backup(temp.resolve(name), false, new AtomicLong());
    return temp.resolve(name);
  }

  private void awaitReady() {
    Waiting.await("the node is ready")
        .until(() -> status("GET /ready", "Host: any.example") == 200);
  }

  @Test
  void at_an_address_that_others_can_reach_the_node_does_not_start() {
    assertThatThrownBy(() -> start("http.host = 192.0.2.1").stop())
        .isInstanceOf(OperatorException.class)
        .hasMessageContaining("PEKKO_RAFT_HTTP_TOKEN_FILE");
    assertThat(temp).isEmptyDirectory();
  }

  @Test
  void the_node_answers_only_to_its_own_names() throws IOException {
    RunningNode node = start("http.allowed-hosts = [proxy.example]");
    try {
      assertThat(status("GET /kv-local", "Host: other.example:" + httpPort)).isEqualTo(403);
      awaitReady();
      assertThat(status("GET /kv-local", "Host: proxy.example:" + httpPort)).isEqualTo(200);
    } finally {
      node.stop();
    }
  }

  @Test
  void a_node_that_cannot_write_its_token_serves_its_data_and_refuses_administration()
      throws IOException {
    start("").stop();
    Files.delete(temp.resolve("a/http-token"));
    Files.createDirectories(temp.resolve("a/http-token/in-the-way"));
    RunningNode node = start("");
    try {
      awaitReady();
      assertThat(status("GET /kv-local", "Host: 127.0.0.1")).isEqualTo(200);
      assertThat(status("GET /backup", "Host: 127.0.0.1")).isEqualTo(403);
    } finally {
      node.stop();
    }
  }

  @Test
  void administration_needs_the_token_of_the_present_start_and_the_tools_find_it()
      throws IOException {
    Path earlier = temp.resolve("earlier");
    RunningNode node = start("");
    try {
      awaitReady();
      assertThat(status("GET /backup", "Host: 127.0.0.1")).isEqualTo(401);
      Files.copy(temp.resolve("a/http-token"), earlier);
      String header =
          "Host: 127.0.0.1\r\nAuthorization: Bearer " + Files.readString(earlier).strip();
      assertThat(status("GET /record", header)).isEqualTo(200);

      node.stop();
      node = start("");
      awaitReady();
      assertThat(status("GET /record", header)).isEqualTo(401);
      assertThat(backUp(null, "found.backup")).isNotEmptyFile();
      assertThat(backUp(earlier, "despite-another-token.backup")).isNotEmptyFile();
    } finally {
      node.stop();
    }
  }
}
