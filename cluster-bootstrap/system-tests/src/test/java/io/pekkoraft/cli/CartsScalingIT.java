package io.pekkoraft.cli;

import static java.time.ZoneOffset.UTC;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.testing.Waiting;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalTime;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Follows {@code docs/operations/kubernetes.md} with {@code examples/carts}. It uses the settings
 * of the sample's manifest, including the default timeouts.
 *
 * <p>Run it with {@code mvn -Papplications -pl :system-tests -am verify -Dtest=None
 * -Dit.test=CartsScalingIT}, which also builds the sample.
 */
@Tag("extended")
@Tag("applications")
@EnabledIfSystemProperty(named = "raft.applications", matches = ".+")
class CartsScalingIT {
  private static final int CARTS_OF_A_WRITER = 10;
  private static final List<Integer> MEMBERS = List.of(0, 1, 2);
  private static final List<Integer> FURTHER = List.of(3, 4, 5);
  private static final Pattern DROPPED = Pattern.compile("Dropping \\[(\\d+)] buffered messages");

  private final List<Writer> writers = IntStream.range(0, 6).mapToObj(Writer::new).toList();
  private final Queue<String> failures = new ConcurrentLinkedQueue<>();

  /** The pods that get requests. This list stands in for the endpoints of a Kubernetes Service. */
  private volatile List<Integer> inService = MEMBERS;

  private volatile boolean isEnding;
  private CartsPods pods;
  private CartsClient client;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  @BeforeEach
  void createService() throws IOException {
    pods = new CartsPods(directory);
    client = pods.client();
  }

  @AfterEach
  void end() throws InterruptedException {
    pods.close();
    endWrites();
  }

  @Test
  void no_write_fails_while_pods_are_scaled_up_scaled_down_or_restarted() throws Exception {
    MEMBERS.forEach(pods::start);
    for (int pod : MEMBERS) {
      pods.awaitProbe(pod, "/alive");
      pods.process(pod).awaitOutput("In force: journal pekko-raft.journal.events");
    }
    Waiting.until("a Cluster of unready pods", () -> pods.logs().contains("to [Up]"), pods::logs);
    MEMBERS.forEach(pod -> assertThat(pods.probe(pod, "/ready")).startsWith("500"));
    MEMBERS.forEach(pod -> assertThat(pods.scrape(pod)).startsWith("200"));
    pods.type(
        0, Procedure.of("operations/kubernetes.md", "Start an application").command("raft init"));
    MEMBERS.forEach(pod -> pods.awaitProbe(pod, "/ready"));
    client.awaitAnswer(0, "/carts/any", "200 {\"items\":{}}");
    writers.forEach(writer -> writer.thread.start());
    awaitWritesToAllCarts();

    // Real pods have cores of their own. Here, three starting JVMs would starve those that serve.
    FURTHER.forEach(pod -> pods.startReady(List.of(pod)));
    FURTHER.forEach(pod -> pods.process(pod).awaitOutput("Cart: Acquiring lease"));
    serveBy(List.of(0, 1, 2, 3, 4, 5));
    pods.assertThreeVoters();

    serveBy(MEMBERS);
    pods.stop(FURTHER);
    for (int pod : List.of(2, 1, 0)) {
      serveBy(MEMBERS.stream().filter(other -> other != pod).toList());
      pods.stop(List.of(pod));
      pods.startReady(List.of(pod));
    }
    serveBy(MEMBERS);
    endWrites();

    pods.assertThreeVoters();
    FURTHER.forEach(pod -> assertThat(pods.data(pod)).doesNotExist());
    assertAllWritesAreStored();
    assertOnlyShardingHasDroppedRequests();
  }

  /** Routes requests to the given pods, and waits until none is pending at any other pod. */
  private void serveBy(List<Integer> endpoints) {
    inService = endpoints;
    awaitWritesToAllCarts();
  }

  private void endWrites() throws InterruptedException {
    isEnding = true;
    for (Writer writer : writers) {
      writer.thread.join();
    }
  }

  private void awaitWritesToAllCarts() {
    List<Integer> before = writers.stream().map(writer -> writer.confirmed).toList();
    for (Writer writer : writers) {
      int wanted = before.get(writer.number) + 3 * CARTS_OF_A_WRITER;
      Waiting.until("further writes", () -> writer.confirmed >= wanted, () -> failures);
    }
  }

  /**
   * Allows one request to time out for each message that Cluster Sharding has dropped. Sharding
   * drops a message that arrives just as its shard begins to move, no matter which journal is in
   * use.
   */
  private void assertOnlyShardingHasDroppedRequests() {
    String logs = pods.logs();
    int dropped =
        DROPPED.matcher(logs).results().mapToInt(line -> Integer.parseInt(line.group(1))).sum();
    System.out.printf(
        "%s confirmed writes, %s failed requests, %s messages dropped by Sharding%n",
        writers.stream().mapToInt(writer -> writer.confirmed).sum(), failures.size(), dropped);
    assertThat(logs.lines()).noneMatch(line -> line.contains("Failed to persist"));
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
    client.awaitAnswer(0, "/products/tea", "200 {\"inCarts\":" + total + "}");
  }

  /** A client whose Nth write sets the quantity in one of its carts to N. Retries on failure. */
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
        List<Integer> endpoints = inService;
        int node = endpoints.get(attempt % endpoints.size());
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

  private String get(String path) {
    return client.get(0, path);
  }
}
