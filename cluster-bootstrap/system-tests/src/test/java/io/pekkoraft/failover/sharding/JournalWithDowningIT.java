package io.pekkoraft.failover.sharding;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.testing.Frozen;
import io.pekkoraft.testing.Waiting;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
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
 * with their default timeouts. Under continuous writes, the test injects three faults in turn: it
 * kills a group's leader, freezes one, and cuts one off. Each fault lasts until the other two nodes
 * serve all entities, which takes 45 s after a freeze or a cut.
 */
@Tag("slow")
@EnabledOnOs(value = OS.LINUX, disabledReason = "the relays read /proc")
@Timeout(value = 20, unit = TimeUnit.MINUTES) // each wait has its own, shorter timeout
class JournalWithDowningIT {
  private static final List<String> IDS = ShardedCluster.ids(3);
  private static final int SHARDS = 6;
  private static final int ENTITIES = SHARDS + 1; // one per shard, plus a singleton

  /**
   * The limit of pending writes per entity and node. Without it, a slow machine never clears the
   * backlog that builds up during a fault.
   */
  private static final int OPEN_WRITES = 4;

  private interface Fault {
    /** Injects the fault. Closing the result ends it. */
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
    cluster.throttleAt(OPEN_WRITES);
    cluster.writeEvery(20);
  }

  @AfterEach
  void endAll() {
    cluster.close();
    network.close();
  }

  @Test
  void a_kill_a_freeze_and_a_cut_lose_no_event_and_leave_one_writer() throws Exception {
    awaitAllServe();

    survive("kill", "journal", this::kill);
    survive("freeze", "coordination", this::freeze);
    survive("cut", "journal", this::cut);

    cluster.writeEvery(0);
    checkJournals();
    checkInstances();
    assertThat(cluster.restarts()).as("one restart per fault; logs in %s", logs).isEqualTo(3);
  }

  private AutoCloseable kill(String node) {
    cluster.process(node).end();
    return () -> {};
  }

  private AutoCloseable freeze(String node) {
    return Frozen.of(cluster.process(node).pid());
  }

  private AutoCloseable cut(String node) {
    network.isolate(node);
    return network::heal;
  }

  /** Injects the fault at the group's leader, which also hosts entities, and waits for recovery. */
  @SuppressWarnings("try") // the try block only limits how long the fault lasts
  private void survive(String name, String group, Fault fault) throws Exception {
    cluster.leaders.remove(group);
    await(IDS, "a node leads " + group, () -> cluster.leaders.containsKey(group));
    String victim = Objects.requireNonNull(cluster.leaders.get(group));
    List<String> others = cluster.others(victim);
    print("%s of %s; the leaders are %s".formatted(name, victim, cluster.leaders));
    try (AutoCloseable lasting = fault.begin(victim)) {
      int size = cluster.ledger.size();
      assertThat(cluster.sweep(others)).as("%s run; the logs are in %s", others, logs).isPresent();
      await(
          others,
          "every entity confirms a write at " + others,
          () -> cluster.ledger.entitiesSince(size, others).size() == ENTITIES);
    }
    print("the others serve all entities");
    awaitAllServe();
  }

  /**
   * Restarts exited nodes. Then waits until each node reaches all entities and hosts an entity that
   * confirms writes.
   */
  private void awaitAllServe() throws IOException, InterruptedException {
    cluster.settle();
    int size = cluster.ledger.size();
    await(
        IDS,
        "an entity confirms a write at each node",
        () ->
            IDS.stream()
                .noneMatch(id -> cluster.ledger.entitiesSince(size, List.of(id)).isEmpty()));
    checkInstances();
    print("all nodes serve; %d confirmed events".formatted(cluster.ledger.size()));
  }

  private void await(List<String> nodes, String what, BooleanSupplier condition) {
    Waiting.until(
        Waiting.await(what).atMost(ShardedCluster.PATIENCE),
        () -> cluster.anyEnded(nodes) || condition.getAsBoolean(),
        () -> "The logs are in " + logs);
    assertThat(cluster.running()).as("until %s; the logs are in %s", what, logs).containsAll(nodes);
  }

  /**
   * Asserts that no two instances of an entity overlapped, and that each new instance recovered all
   * confirmed events.
   */
  private void checkInstances() {
    assertThat(cluster.history.violationsOnAnyMachine()).as("the logs are in %s", logs).isEmpty();
  }

  private void checkJournals() throws IOException, InterruptedException {
    int size = cluster.ledger.size();
    for (var journal : cluster.journals().orElseThrow().entrySet()) {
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
