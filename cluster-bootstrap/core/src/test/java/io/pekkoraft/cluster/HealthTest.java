package io.pekkoraft.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.RaftHealth;
import io.pekkoraft.testing.Page;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.management.javadsl.PekkoManagement;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class HealthTest {
  private static final String MANAGEMENT =
      "pekko.management.http { hostname = 127.0.0.1, port = 0, bind-port = 0 }";

  @TempDir Path directory;

  private static HttpResponse<String> ask(String address, String path)
      throws IOException, InterruptedException {
    return HttpClient.newHttpClient()
        .send(
            HttpRequest.newBuilder(URI.create(address + path)).build(),
            HttpResponse.BodyHandlers.ofString());
  }

  private static RaftHealth health(ActorSystem<?> system) {
    return PekkoRaft.get(system).health().toCompletableFuture().join();
  }

  @Test
  void a_member_is_ready_while_it_reaches_a_majority_and_has_caught_up() throws Exception {
    try (Systems systems = new Systems(directory, "a", "b", "c")) {
      String checks = Page.of("docs/operations/metrics.md").blocks("hocon").get(0);
      ActorSystem<Void> a = systems.start("a", checks + MANAGEMENT);
      PekkoRaft.get(a).start("counter", new Counter());
      String management = PekkoManagement.get(a).start().toCompletableFuture().join().toString();
      assertThat(health(a).alive()).isTrue();
      assertThat(health(a).ready()).isFalse();
      assertThat(ask(management, "/ready").statusCode()).isEqualTo(500);
      assertThat(ask(management, "/ready").body()).contains("counter: ");
      assertThat(ask(management, "/alive").statusCode()).isEqualTo(200);

      ActorSystem<Void> b = systems.start("b", "");
      PekkoRaft.get(b).start("counter", new Counter());
      PekkoRaft.get(systems.start("c", "")).start("counter", new Counter());
      Systems.await("both are ready", () -> health(a).ready() && health(b).ready());
      assertThat(ask(management, "/ready").statusCode()).isEqualTo(200);

      systems.kill("b");
      systems.kill("c");
      Systems.await("node a notices that it has lost the majority", () -> !health(a).ready());
      assertThat(health(a).reason()).startsWith("counter: ");
    }
  }
}
