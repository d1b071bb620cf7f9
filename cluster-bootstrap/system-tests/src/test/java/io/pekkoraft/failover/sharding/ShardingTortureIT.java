package io.pekkoraft.failover.sharding;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.failover.torture.Freeze;
import io.pekkoraft.failover.torture.Namespaces;
import io.pekkoraft.testing.Frozen;
import io.pekkoraft.testing.Waiting;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.OptionalLong;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Freezes, cuts off and restarts the nodes of a Cluster that uses {@code pekko-raft-cluster.conf}.
 * Each test ends with one Cluster in which all entities answer, and checks the {@link History}.
 * Needs root and an idle machine.
 *
 * <p>These system properties configure a run: {@code raft.torture.faults}, {@code
 * raft.torture.seed}, {@code raft.torture.nodes} and {@code raft.torture.load-seconds}.
 */
@Tag("extended")
@Timeout(
    value = 12,
    unit = TimeUnit.HOURS) // the run time is configurable; each wait has its own timeout
@Tag("downing")
class ShardingTortureIT {
  private static final int NODES = Integer.getInteger("raft.torture.nodes", 4);

  /**
   * Fault durations. They are close to three timeouts of {@link Downing#RAFT_IMPATIENT}: those for
   * stopping a node's entities, expelling a node, and resolving a partial partition.
   */
  private static final List<Integer> FAULT_MILLIS = List.of(700, 1500, 4000, 6000, 18_000);

  private final List<String> ids = ShardedCluster.ids(NODES);
  private Namespaces network;
  private ShardedCluster cluster;

  @BeforeEach
  void createNetwork(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory) {
    network = Namespaces.createForTest(ids);
    cluster = new ShardedCluster(network.members(), network.around(), directory, 4 * NODES, 0);
  }

  @AfterEach
  void endAll() throws IOException {
    if (network != null) {
      cluster.close();
      network.close();
    }
  }

  private void start(Downing downing) throws Exception {
    cluster.configure(downing, 1);
    cluster.balance();
    cluster.writeEvery(50);
  }

  private void check(String after) throws Exception {
    cluster.balance();
    System.out.printf(
        "%s: %d restarts, %d confirmed events and %d freezes between taking a message and handling"
            + " it so far%n",
        after,
        cluster.restarts(),
        cluster.history.confirmedEvents(),
        cluster.history.frozenInside());
    assertThat(cluster.history.violations()).as(after).isEmpty();
  }

  private void freeze(String id, Duration time) {
    cluster.history.froze(Freeze.of(id, cluster.process(id).pid(), time));
  }

  private void cut(Cut cut, List<String> order, Duration time) throws Exception {
    cut.apply(network, order);
    Waiting.letPass(time);
    network.heal();
  }

  @Test
  void freezes_and_cuts_never_split_the_cluster_run_an_entity_twice_or_lose_an_event()
      throws Exception {
    start(Downing.RAFT_IMPATIENT);
    Random random = new Random(Long.getLong("raft.torture.seed", 1));
    List<Cut> shapes = new ArrayList<>(List.of(Cut.values()));
    Collections.shuffle(shapes, random);
    for (int fault = 0; fault < Integer.getInteger("raft.torture.faults", 14); fault++) {
      List<String> order = new ArrayList<>(ids);
      Collections.shuffle(order, random);
      Duration time =
          Duration.ofMillis(
              FAULT_MILLIS.get(random.nextInt(FAULT_MILLIS.size())) + random.nextLong(500));
      boolean freezes = fault % 3 == 0;
      System.out.printf(
          "%s %s of %s for %s%n",
          Instant.now(), freezes ? "freeze" : shapes.get(0), freezes ? order.get(0) : order, time);
      if (freezes) {
        freeze(order.get(0), time);
      } else {
        cut(shapes.get(0), order, time);
        Collections.rotate(shapes, 1);
      }
      check("fault " + (fault + 1));
    }
    assertThat(cluster.history.confirmedEvents()).isPositive();
  }

  /**
   * Voters b and c freeze. The other nodes make up at least half of the Cluster, and include the
   * node with the lowest address, so the Split Brain Resolver would keep them and down b and c.
   */
  @Test
  @SuppressWarnings("try") // the try block only limits how long the freeze lasts
  void no_process_exits_when_a_majority_of_voters_freezes_for_a_minute() throws Exception {
    start(Downing.RAFT);
    // Write slowly during the freeze. Afterwards sweep() asks every entity, and its requests queue
    // behind all writes that were made during the freeze. At the usual rate, the test would mostly
    // measure how fast 2,400 queued writes are handled.
    cluster.writeEvery(500);
    try (Frozen second = Frozen.of(cluster.process("b").pid())) {
      freeze("c", Duration.ofMinutes(1));
    }
    long healed = System.nanoTime();
    cluster.writeEvery(50);
    OptionalLong answered = cluster.sweep(ids);
    assertThat(answered).as("all processes run").isPresent();
    Duration waited = Duration.ofNanos(answered.getAsLong() - healed);
    check("answered " + waited + " after the freeze");
    assertThat(cluster.restarts()).isZero();
    assertThat(waited).isLessThan(Duration.ofSeconds(15));
  }

  @Test
  void no_node_is_expelled_under_full_load() throws Exception {
    start(Downing.RAFT);
    ids.forEach(id -> cluster.process(id).tell("load 128"));
    Waiting.letPass(Duration.ofSeconds(Long.getLong("raft.torture.load-seconds", 30)));
    check("full load");
    assertThat(cluster.restarts()).isZero();
    assertThat(cluster.history.confirmedEvents()).isGreaterThan(128L * NODES);
  }

  @Test
  void a_rolling_update_moves_the_singleton_once_and_loses_only_the_messages_that_pekko_drops()
      throws Exception {
    start(Downing.RAFT);
    int before = cluster.history.hosts(ShardedNode.SINGLETON).size();
    roll(Downing.RAFT, 2);
    for (String id : ids) {
      cluster.drain(id);
    }
    assertThat(cluster.restarts()).isEqualTo(NODES);
    assertThat(cluster.history.hosts(ShardedNode.SINGLETON)).hasSize(before + 1);
    List<String> unexplained = new ArrayList<>(cluster.failedWrites);
    // Pekko's Cluster Singleton drops the messages that reach it during a handover.
    unexplained.removeIf(ShardedNode.SINGLETON::equals);
    cluster.droppedBySharding().forEach(unexplained::remove);
    assertThat(unexplained).isEmpty();
    assertThat(cluster.logs().lines())
        .as("a restarted process can read the probes that the others sent to its address")
        .noneMatch(line -> line.contains("Error while resolving ActorRef"));
  }

  @Test
  void three_rolling_restarts_switch_a_cluster_from_the_split_brain_resolver_to_raft_downing()
      throws Exception {
    start(Downing.SBR);
    roll(Downing.SWITCH_PREPARED, 2);
    roll(Downing.SWITCH_GATED, 3);
    roll(Downing.SWITCHED, 4);
    assertThat(cluster.restarts()).isEqualTo(3 * NODES);

    String oldest = cluster.history.host(ShardedNode.SINGLETON);
    long killed = System.nanoTime();
    cluster.process(oldest).end();
    assertThat(Duration.ofNanos(cluster.sweep(cluster.others(oldest)).orElseThrow() - killed))
        .as("the entities answer sooner than the Split Brain Resolver could decide")
        .isLessThan(Duration.ofSeconds(20));
    check("kill");
  }

  /**
   * Restarts the nodes one by one. The oldest node comes last, because Pekko runs singletons on the
   * oldest node, and so they move only once.
   */
  private void roll(Downing downing, int appVersion) throws Exception {
    cluster.configure(downing, appVersion);
    String oldest = cluster.history.host(ShardedNode.SINGLETON);
    for (String id : Stream.concat(cluster.others(oldest).stream(), Stream.of(oldest)).toList()) {
      cluster.drain(id);
      cluster.process(id).terminate();
      cluster.process(id).awaitEnd(ShardedCluster.PATIENCE);
      cluster.settle();
    }
    check("rolling restart to " + downing.id());
  }
}
