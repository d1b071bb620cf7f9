package io.pekkoraft.failover.sharding;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.testing.Frozen;
import io.pekkoraft.testing.Waiting;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three processes with sharded, event-sourced entities, the replicated journal and downing, all
 * with their default timeouts. Under continuous writes, a leader is killed, frozen and cut off.
 * Each fault lasts until the other two nodes serve all entities.
 *
 * <p>A busy machine can make a healthy node fall silent for long enough to be expelled. The test
 * then prints that and restarts the node, as a supervisor would, and repeats a fault that has cost
 * a second node. No check of safety is relaxed for it.
 */
@Tag("slow")
@EnabledOnOs(value = OS.LINUX, disabledReason = "the relays read /proc")
@Timeout(value = 20, unit = TimeUnit.MINUTES) // each wait has a limit of its own
class JournalWithDowningIT {
  private static final List<String> IDS = ShardedCluster.ids(3);
  private static final int SHARDS = 6;
  private static final int ENTITIES = SHARDS + 1; // one is a singleton
  private static final int ATTEMPTS = 5;

  private interface Fault {
    /** Begins the fault, and returns what ends it. */
    AutoCloseable begin(String node) throws Exception;
  }

  private final long startNanos = System.nanoTime();
  private final Relays network = new Relays(IDS);
  private Path logs;
  private ShardedCluster cluster;

  @BeforeEach
  void configure(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory) {
    logs = directory;
    cluster = new ShardedCluster(network.addresses(), Map.of(), directory, SHARDS, 0);
    cluster.configureDefaults(network);
    cluster.writeEvery(20);
  }

  @AfterEach
  void endAll() {
    cluster.close();
    network.close();
  }

  @Test
  void a_kill_a_freeze_and_a_cut_lose_no_event_and_leave_one_writer() throws Exception {
    awaitAllServe(0);

    survive("kill", "journal", this::kill);
    survive("freeze", "coordination", this::freeze);
    survive("cut", "journal", this::cut);

    cluster.writeEvery(0);
    checkJournals();
    checkInstances();
  }

  private AutoCloseable kill(String node) {
    cluster.process(node).end();
    return () -> {};
  }

  private AutoCloseable freeze(String node) {
    try {
      return Frozen.of(cluster.process(node).pid());
    } catch (UncheckedIOException failed) {
      if (cluster.process(node).isAlive()) {
        throw failed;
      }
      print(node + " has ended just before its freeze");
      return () -> {};
    }
  }

  private AutoCloseable cut(String node) {
    network.isolate(node);
    return network::heal;
  }

  /** Strikes the leader of the group, which also hosts entities. */
  @SuppressWarnings("try") // the resource is the fault
  private void survive(String name, String group, Fault fault) throws Exception {
    boolean survived = false;
    for (int attempt = 1; !survived; attempt++) {
      assertThat(attempt)
          .as("attempts at a %s that costs no second node; the logs are in %s", name, logs)
          .isLessThanOrEqualTo(ATTEMPTS);
      String victim = leader(group);
      print("%s of %s; the leaders are %s".formatted(name, victim, cluster.leaders));
      try (AutoCloseable lasting = fault.begin(victim)) {
        survived = serveAllEntities(cluster.others(victim));
      }
      print(survived ? "the others serve all entities" : "a second node has ended");
      awaitAllServe(1);
    }
  }

  private String leader(String group) throws IOException, InterruptedException {
    cluster.leaders.remove(group);
    while (!awaitWhileRunning(
        IDS, "a node leads " + group, () -> cluster.leaders.containsKey(group))) {
      awaitAllServe(0);
    }
    return Objects.requireNonNull(cluster.leaders.get(group));
  }

  /**
   * Every entity answers each of the nodes, and confirms a write at one. False if one has ended.
   */
  private boolean serveAllEntities(List<String> nodes) throws InterruptedException {
    int size = cluster.ledger.size();
    return cluster.sweep(nodes).isPresent()
        && awaitWhileRunning(
            nodes,
            "every entity confirms a write at " + nodes,
            () -> cluster.ledger.entitiesSince(size, nodes).size() == ENTITIES);
  }

  /** Restarts what ends, until all nodes reach every entity and have one that confirms writes. */
  private void awaitAllServe(int expectedRestarts) throws IOException, InterruptedException {
    int before = cluster.restarts();
    boolean serving = false;
    while (!serving) {
      settle();
      int size = cluster.ledger.size();
      serving =
          awaitWhileRunning(
              IDS,
              "an entity confirms a write at each node",
              () ->
                  IDS.stream()
                      .noneMatch(id -> cluster.ledger.entitiesSince(size, List.of(id)).isEmpty()));
      checkInstances();
    }
    print(
        "all nodes serve; %d confirmed events; %d restarts that no fault explains"
            .formatted(
                cluster.ledger.size(),
                Math.max(0, cluster.restarts() - before - expectedRestarts)));
  }

  private void settle() throws IOException, InterruptedException {
    for (int attempt = 1; ; attempt++) {
      try {
        cluster.settle();
        return;
      } catch (ShardedCluster.Unsettled unsettled) {
        if (attempt == ATTEMPTS) {
          throw unsettled;
        }
        print("all nodes are restarted: %s".formatted(unsettled.getMessage()));
        cluster.close();
      }
    }
  }

  private boolean awaitWhileRunning(List<String> nodes, String what, BooleanSupplier condition) {
    Waiting.until(
        Waiting.await(what).atMost(ShardedCluster.PATIENCE),
        () -> cluster.anyEnded(nodes) || condition.getAsBoolean(),
        () -> "The logs are in " + logs);
    return !cluster.anyEnded(nodes);
  }

  /** No instance works beside its successor, or confirms an event that the successor lacks. */
  private void checkInstances() {
    assertThat(cluster.history.violationsOnAnyMachine()).as("the logs are in %s", logs).isEmpty();
  }

  private void checkJournals() throws IOException, InterruptedException {
    int size = cluster.ledger.size();
    Optional<Map<String, List<Ledger.Event>>> journals = cluster.journals();
    while (journals.isEmpty()) {
      print("a node has ended without a fault, and is restarted");
      settle();
      journals = cluster.journals();
    }
    for (var journal : journals.get().entrySet()) {
      print("%s reads %d events".formatted(journal.getKey(), journal.getValue().size()));
      assertThat(cluster.ledger.violations(size, journal.getValue()))
          .as("the journal at %s; the logs are in %s", journal.getKey(), logs)
          .isEmpty();
    }
  }

  private void print(String event) {
    double seconds = (System.nanoTime() - startNanos) / 1e9;
    System.out.printf(Locale.ROOT, "%5.1f s: %s%n", seconds, event);
  }
}
