package io.pekkoraft.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.time.ZoneOffset.UTC;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.bootstrap.local.RaftTool;
import io.pekkoraft.cluster.FreePorts;
import io.pekkoraft.testing.Program;
import io.pekkoraft.testing.RunningProgram;
import io.pekkoraft.testing.Waiting;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalTime;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/**
 * Scales the sample {@code src/it/carts} under load, with the default timeouts. The profile {@code
 * applications} builds it first: {@code mvn -Papplications -pl cluster-bootstrap -am verify
 * -Dtest=None -Dit.test=CartsScalingIT}.
 */
@Tag("extended")
@Tag("applications")
@EnabledIfSystemProperty(named = "raft.applications", matches = ".+")
class CartsScalingIT {
  private static final int CARTS_OF_A_WRITER = 10;
  private static final List<String> FURTHER = List.of("d", "e", "f");
  private static final Pattern DROPPED = Pattern.compile("Dropping \\[(\\d+)] buffered messages");

  private final Path project = Path.of(System.getProperty("raft.applications"), "carts");
  private final int port = FreePorts.takeInARow(6);
  private final int httpPort = FreePorts.takeInARow(6);
  private final CartsClient client = new CartsClient(httpPort);
  private final List<Writer> writers = IntStream.range(0, 6).mapToObj(Writer::new).toList();
  private final Queue<String> failures = new ConcurrentLinkedQueue<>();

  /** How many nodes get requests, as the endpoints of a Service. */
  private volatile int inService = 3;

  private volatile boolean isEnding;

  @AfterEach
  void endWrites() throws InterruptedException {
    isEnding = true;
    for (Writer writer : writers) {
      writer.thread.join();
    }
  }

  @Test
  void three_nodes_become_six_and_three_again_without_a_failed_write() throws Exception {
    try (RunningProgram sample = run()) {
      sample.awaitOutput("Try this");
      Waiting.until("the first answer", () -> get("/carts/any").startsWith("200"), sample::output);
      writers.forEach(writer -> writer.thread.start());
      awaitWritesToAllCarts();

      scale(6);
      FURTHER.forEach(id -> sample.awaitOutput("Node " + id + " is ready"));
      inService = 6;
      for (String id : FURTHER) {
        Waiting.until(
            id + " runs carts", () -> log(id).contains("Cart: Acquiring lease"), () -> id);
      }
      awaitWritesToAllCarts();
      assertThreeVoters();

      inService = 3;
      awaitWritesToAllCarts();
      scale(3);
      FURTHER.forEach(id -> sample.awaitOutput("Node " + id + " has stopped"));
      awaitWritesToAllCarts();
      endWrites();

      assertThreeVoters();
      FURTHER.forEach(id -> assertThat(home(id).resolve("data")).doesNotExist());
      assertThat(sample.output()).doesNotContain("has ended");
      assertAllWritesAreStored();
      assertOnlyShardingHasDroppedRequests();
      sample.terminate();
      assertThat(sample.awaitEnd()).as(sample.output()).isZero();
    }
  }

  private void awaitWritesToAllCarts() {
    List<Integer> before = writers.stream().map(writer -> writer.confirmed).toList();
    for (Writer writer : writers) {
      int wanted = before.get(writer.number) + 3 * CARTS_OF_A_WRITER;
      Waiting.until("further writes", () -> writer.confirmed >= wanted, () -> failures);
    }
  }

  private void assertThreeVoters() {
    for (String group : List.of("journal", "coordination")) {
      ByteArrayOutputStream out = new ByteArrayOutputStream();
      RaftTool.run(out, "members", "--member", "carts@127.0.0.1:" + port, "--group", group);
      assertThat(out.toString(UTF_8).lines().skip(1))
          .as(group)
          .allMatch(line -> line.matches(". +(leads|votes) .*"))
          .map(line -> line.substring(0, 1))
          .containsExactly("a", "b", "c");
    }
  }

  /** With any journal, Pekko drops a message that arrives just as its shard begins to move. */
  private void assertOnlyShardingHasDroppedRequests() throws IOException {
    StringBuilder logs = new StringBuilder();
    for (String id : List.of("a", "b", "c", "d", "e", "f")) {
      logs.append(log(id));
    }
    int dropped =
        DROPPED.matcher(logs).results().mapToInt(line -> Integer.parseInt(line.group(1))).sum();
    System.out.printf(
        "%s confirmed writes, %s failed requests, %s messages dropped by Sharding%n",
        writers.stream().mapToInt(writer -> writer.confirmed).sum(), failures.size(), dropped);
    assertThat(logs.toString().lines()).noneMatch(line -> line.contains("Failed to persist"));
    assertThat(failures)
        .hasSizeLessThanOrEqualTo(dropped)
        .allMatch(failure -> failure.contains("503 The request timed out"));
  }

  private void assertAllWritesAreStored() {
    long total = 0;
    for (Writer writer : writers) {
      for (int write = writer.confirmed; write > writer.confirmed - CARTS_OF_A_WRITER; write--) {
        assertThat(get(writer.cart(write))).isEqualTo(tea(write));
        total += write;
      }
    }
    String projected = "200 {\"inCarts\":" + total + "}";
    Waiting.until(
        projected, () -> get("/products/tea").equals(projected), () -> get("/products/tea"));
  }

  /** Its write number N sets the quantity in one of its carts to N, and is repeated if it fails. */
  private final class Writer {
    private final int number;
    private final Thread thread = new Thread(this::write);
    private volatile int confirmed;

    Writer(int number) {
      this.number = number;
    }

    String cart(int write) {
      return "/carts/" + number + "-" + write % CARTS_OF_A_WRITER;
    }

    private void write() {
      for (int attempt = number; !isEnding; attempt++) {
        int next = confirmed + 1;
        int node = attempt % inService;
        String answer = client.put(node, cart(next) + "/tea", next);
        if (answer.equals(tea(next))) {
          confirmed = next;
        } else {
          failures.add(
              "%s, node %s, %s: %s".formatted(LocalTime.now(UTC), node, cart(next), answer));
        }
        Waiting.letPass(Duration.ofMillis(50));
      }
    }
  }

  private static String tea(int quantity) {
    return "200 {\"items\":{\"tea\":" + quantity + "}}";
  }

  private void scale(int nodes) {
    try (RunningProgram command = run("--scale", String.valueOf(nodes))) {
      assertThat(command.awaitEnd()).as(command.output()).isZero();
    }
  }

  private RunningProgram run(String... arguments) {
    return Program.of("bash", project.resolve("run"))
        .with(List.of(arguments))
        .variable("JAVA_HOME", System.getProperty("java.home"))
        .variable("CARTS_PORT", port)
        .variable("CARTS_HTTP_PORT", httpPort)
        .start();
  }

  private Path home(String id) {
    return project.resolve("target/run").resolve(id);
  }

  private String log(String id) throws IOException {
    return Files.readString(home(id).resolve("log"));
  }

  private String get(String path) {
    return client.get(0, path);
  }
}
