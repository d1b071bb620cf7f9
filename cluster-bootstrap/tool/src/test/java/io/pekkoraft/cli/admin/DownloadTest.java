package io.pekkoraft.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DownloadTest {
  @TempDir Path directory;

  @Test
  void a_broken_connection_is_reported_as_a_request_failure_and_leaves_no_file()
      throws IOException {
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/backup",
        exchange -> {
          exchange.sendResponseHeaders(200, 1000);
          exchange.getResponseBody().write(1);
          exchange.getResponseBody().flush();
          throw new IOException("the node has died");
        });
    server.start();
    try {
      NodeClient node = new NodeClient("127.0.0.1:" + server.getAddress().getPort(), (Path) null);
      assertThatThrownBy(() ->
              new HttpAdmin(node).backup(directory.resolve("kv.backup"), false, new AtomicLong()))
          .isInstanceOf(RequestFailedException.class);
      assertThat(directory).isEmptyDirectory();
    } finally {
      server.stop(0);
    }
  }
}
