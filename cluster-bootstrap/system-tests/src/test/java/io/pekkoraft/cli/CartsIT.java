package io.pekkoraft.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.cluster.FreePorts;
import io.pekkoraft.testing.Program;
import io.pekkoraft.testing.RunningProgram;
import io.pekkoraft.testing.Waiting;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/**
 * Runs the sample {@code examples/carts} with its own script. The profile {@code ci} builds it
 * first: {@code mvn -Pci -pl :system-tests -am verify -Dtest=None -Dit.test=CartsIT}.
 */
@Tag("slow")
@EnabledIfSystemProperty(named = "raft.carts", matches = ".+")
class CartsIT {
  private static final int CARTS = 20;
  private static final int A = 0;
  private static final int B = 1;
  private static final int D = 3;

  /**
   * Long timeouts, so that the Cluster does not mistake a slow node for a dead one on a busy
   * machine.
   */
  private static final String PATIENT =
      "-Dpekko-raft.election-timeout=2s -Dpekko-raft.downing.stop-after=8s";

  private final Path project = Path.of(System.getProperty("raft.carts"));
  private final int port = FreePorts.takeConsecutive(4);
  private final int httpPort = FreePorts.takeConsecutive(4);
  private final int managementPort = FreePorts.takeConsecutive(4);
  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  @Test
  void the_carts_and_their_projection_survive_a_killed_node() throws Exception {
    try (RunningProgram sample = run()) {
      sample.awaitOutput("Try this");
      for (int n = 1; n <= CARTS; n++) {
        assertThat(answer(sample, put(n % 3, "/carts/" + n + "/tea", n))).isEqualTo(tea(n));
      }
      // The first cart gets enough events for a snapshot.
      for (int quantity = 100; quantity >= 1; quantity--) {
        assertThat(answer(sample, put(B, "/carts/1/tea", quantity))).isEqualTo(tea(quantity));
      }

      // Node a is the oldest, so it runs the projection and the shard coordinators.
      nodes(sample, "a").forEach(ProcessHandle::destroyForcibly);
      sample.awaitOutput("Node a has ended");
      assertIntact(sample, B, 1000);

      command("--restart");
      command("--scale", "4");
      assertIntact(sample, A, 2000);
      sample.awaitOutput("Node d is ready");
      assertIntact(sample, D, 3000);
      command("--scale", "3");
      sample.awaitOutput("Node d has stopped");

      assertThat(answer(sample, put(A, "/carts/1/tea", 0))).isEqualTo("200 {\"items\":{}}");
      assertThat(answer(sample, put(A, "/carts/1/tea", -1))).startsWith("400 The quantity");
      assertThat(answer(sample, put(A, "/carts/1/a%7Cb", 1))).startsWith("400 A name");

      List<ProcessHandle> running = nodes(sample, "[abc]");
      sample.terminate();
      assertThat(sample.awaitEnd()).as(sample.output()).isZero();
      assertThat(running).isNotEmpty().noneMatch(ProcessHandle::isAlive);
      assertThat(project.resolve("target/run")).doesNotExist();
    }
  }

  /** Checks all carts, and updates an extra cart to show that the projection is still running. */
  private void assertIntact(RunningProgram sample, int node, int further) {
    for (int n = 1; n <= CARTS; n++) {
      assertThat(answer(sample, request(node, "/carts/" + n))).isEqualTo(tea(n));
    }
    assertThat(answer(sample, put(node, "/carts/further/tea", further))).isEqualTo(tea(further));
    String total = "200 {\"inCarts\":" + (CARTS * (CARTS + 1) / 2 + further) + "}";
    HttpRequest.Builder product = request(node, "/products/tea");
    Waiting.until(total, () -> answer(sample, product).equals(total), () -> send(product));
  }

  private static String tea(int quantity) {
    return "200 {\"items\":{\"tea\":" + quantity + "}}";
  }

  private void command(String... arguments) {
    try (RunningProgram command = run(arguments)) {
      assertThat(command.awaitEnd()).as(command.output()).isZero();
    }
  }

  private RunningProgram run(String... arguments) {
    return Program.of("bash", project.resolve("run"))
        .with(List.of(arguments))
        .variable("JAVA_HOME", System.getProperty("java.home"))
        .variable("CARTS_PORT", port)
        .variable("CARTS_HTTP_PORT", httpPort)
        .variable("CARTS_MANAGEMENT_PORT", managementPort)
        .variable("JAVA_TOOL_OPTIONS", PATIENT)
        .start();
  }

  private static List<ProcessHandle> nodes(RunningProgram sample, String idPattern) {
    return Pattern.compile("Node " + idPattern + " is ready .* pid (\\d+)")
        .matcher(sample.output())
        .results()
        .flatMap(line -> ProcessHandle.of(Long.parseLong(line.group(1))).stream())
        .toList();
  }

  private HttpRequest.Builder request(int node, String path) {
    return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + (httpPort + node) + path))
        .timeout(Duration.ofSeconds(30));
  }

  private HttpRequest.Builder put(int node, String path, int quantity) {
    return request(node, path)
        .header("Content-Type", "application/x-www-form-urlencoded")
        .PUT(HttpRequest.BodyPublishers.ofString("quantity=" + quantity));
  }

  /** Repeats the request while the node is unavailable, and returns the status and the body. */
  private String answer(RunningProgram sample, HttpRequest.Builder request) {
    List<String> answers = new ArrayList<>();
    Waiting.until(
        "an answer to " + request.build(),
        () -> {
          send(request).ifPresent(answers::add);
          return !answers.isEmpty();
        },
        sample::output);
    return answers.get(0);
  }

  private Optional<String> send(HttpRequest.Builder request) {
    return http.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString())
        .handle((response, failure) -> Optional.ofNullable(response))
        .join()
        .filter(response -> response.statusCode() != 503)
        .map(response -> response.statusCode() + " " + response.body());
  }
}
