package io.pekkoraft.cli;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.failover.torture.Namespaces;
import io.pekkoraft.testing.ProcessSet;
import io.pekkoraft.testing.RunningProgram;
import io.pekkoraft.testing.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs {@code examples/carts} on three hosts with its {@code kubernetes.conf} and a secret. The
 * hosts are network namespaces, which need root. A fixed list stands in for the headless Service.
 *
 * <p>Run it with {@code mvn -Papplications -pl :system-tests -am verify -Dtest=None
 * -Dit.test=CartsHostsIT}.
 */
@Tag("extended")
@Tag("applications")
@EnabledIfSystemProperty(named = "raft.applications", matches = ".+")
class CartsHostsIT {
  private static final List<String> HOSTS = List.of("carts-0", "carts-1", "carts-2");

  private final Namespaces network = Namespaces.createForTest(HOSTS);
  private final CartsClient client = clientOf(8080);
  private final CartsClient management = clientOf(7626);
  private final ProcessSet<String, RunningProgram> nodes = new ProcessSet<>(RunningProgram::close);

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  @AfterEach
  void end() throws IOException {
    nodes.endAll();
    network.close();
  }

  @Test
  void no_confirmed_write_is_lost_when_a_host_is_killed_and_returns() throws IOException {
    network.setVariables(CartsSecret.create());
    for (String host : HOSTS) {
      start(host);
    }
    nodes.current().forEach(node -> node.awaitOutput("raft init"));
    raft("init");
    awaitReady();

    CartsShoppers shoppers = new CartsShoppers();
    shoppers.fillAndCount(client, 0);
    try (CartsLoad load = new CartsLoad(client, 2)) {
      load.requireConfirmedWrites();
      nodes.end("carts-0"); // The lowest address forms the Cluster, and so has its singletons.
      load.requireConfirmedWrites();
      shoppers.fillAndCount(client, 1);

      start("carts-0");
      awaitReady();
      load.requireConfirmedWrites();
    }
    shoppers.fillAndCount(client, 0);
    assertThat(CartsSample.voters(raft("members --timeout 20s")))
        .containsExactly(String.join(" ", HOSTS), String.join(" ", HOSTS));
  }

  private void start(String host) throws IOException {
    String endpoints =
        HOSTS.stream().map(each -> "{ host = " + network.host(each) + " }").collect(joining(", "));
    String settings =
        """
        include classpath("kubernetes.conf")
        pekko-raft.node.data-dir = "%s"
        pekko.discovery.method = config
        pekko.discovery.config.services."carts.shop.svc.cluster.local".endpoints = [%s]
        """
            .formatted(directory.resolve(host), endpoints);
    Path file = Files.writeString(directory.resolve(host + ".conf"), settings);
    nodes.put(
        host,
        CartsSample.node(List.of(), List.of("-Dconfig.file=" + file))
            .variable("POD_NAME", host)
            .variable("POD_NAMESPACE", "shop")
            .variable("POD_IP", network.host(host))
            .variable("ROCKSDB_SHAREDLIB_DIR", Files.createTempDirectory(directory, host))
            .under(around(host))
            .logTo(directory.resolve(host + ".log"))
            .start());
  }

  private String raft(String command) {
    return CartsSample.typed("raft " + command)
        .variable("POD_IP", network.host("carts-1"))
        .under(around("carts-1"))
        .output();
  }

  private void awaitReady() {
    for (int node : List.of(0, 1, 2)) {
      Waiting.until(
          Waiting.await(HOSTS.get(node) + " is ready").pollInterval(Duration.ofMillis(500)),
          () -> management.get(node, "/ready").startsWith("200"),
          nodes.get(HOSTS.get(node))::output);
    }
  }

  private CartsClient clientOf(int port) {
    return CartsClient.under(
        network.aroundResource(), node -> network.host(HOSTS.get(node)) + ":" + port);
  }

  private List<String> around(String host) {
    return Objects.requireNonNull(network.around().get(host));
  }
}
