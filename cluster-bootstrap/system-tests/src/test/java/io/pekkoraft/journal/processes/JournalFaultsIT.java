package io.pekkoraft.journal.processes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.pekkoraft.failover.Board;
import io.pekkoraft.failover.torture.Freeze;
import io.pekkoraft.failover.torture.Namespaces;
import io.pekkoraft.testing.Waiting;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs entities and queries on three members with RocksDB and one node without a member. It needs
 * root, {@code ip}, {@code mkfs.ext4} and {@code python3}: {@code mvn -pl :system-tests -am verify
 * -Dtest=None -Dit.test=JournalFaultsIT -Draft.journal.faults=100}.
 *
 * <p>{@code -Draft.journal.seed} chooses another sequence of faults, and {@code
 * -Draft.journal.partitions} sets the number of journal partitions. A failed run keeps its logs and
 * disk images.
 */
@Tag("extended")
@Tag("journal")
class JournalFaultsIT {
  private static final int FAULTS = Integer.getInteger("raft.journal.faults", 20);
  private static final long SEED = Long.getLong("raft.journal.seed", 1);
  private static final Duration PATIENCE = Duration.ofSeconds(90);

  /** Faults that restart a process are rarer, because they take much longer. */
  private enum Fault {
    KILL(3),
    FREEZE(6),
    ISOLATION(4),
    ONE_WAY_CUT(3),
    POWER_LOSS(2),
    POWER_LOSS_OF_ALL_MEMBERS(1),
    WIPE(1);

    final int timesPerRound;

    Fault(int timesPerRound) {
      this.timesPerRound = timesPerRound;
    }
  }

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  private final Random random = new Random(SEED);
  private final Board board = new Board();
  private final HistoryChecker checker = new HistoryChecker();
  private final List<JournalNode> nodes = new ArrayList<>();
  private int disksPoweredOff;
  private int disksThatLostData;

  @Test
  @Timeout(value = 4, unit = TimeUnit.HOURS)
  void no_confirmed_event_is_lost_no_history_forks_and_each_event_is_delivered_once()
      throws Exception {
    assumeTrue(Files.isWritable(Path.of("/dev/loop-control")), "the test needs loop devices");
    try (Namespaces network = Namespaces.createForTest(JournalNode.ALL)) {
      try {
        startNodes(network);
        for (Fault fault : plan()) {
          long began = System.nanoTime();
          inject(fault, network);
          awaitWork(fault.name());
          System.out.printf("%s: %.1f s%n", fault, (System.nanoTime() - began) / 1e9);
        }
        nodes.forEach(node -> node.process().tell("audit"));
        await("reads everything", nodes, JournalNode::hasReadEverything);
      } finally {
        for (JournalNode node : nodes) {
          node.kill();
        }
      }
    }
    nodes.forEach(System.out::println);
    System.out.printf(
        "%d of %d disks lost data when they were powered off%n",
        disksThatLostData, disksPoweredOff);
    assertThat(checker.violations()).isEmpty();
    assertThat(disksThatLostData)
        .as("disks that lost data")
        .isGreaterThanOrEqualTo(disksPoweredOff / 2);
  }

  /**
   * Returns the faults to inject. The list begins with one fault of each kind, so that even a short
   * run covers all kinds.
   */
  private List<Fault> plan() {
    List<Fault> round = new ArrayList<>();
    for (Fault fault : Fault.values()) {
      round.addAll(Collections.nCopies(fault.timesPerRound, fault));
    }
    List<Fault> plan = new ArrayList<>(List.of(Fault.values()));
    while (plan.size() < FAULTS) {
      Collections.shuffle(round, random);
      plan.addAll(round);
    }
    return plan.subList(0, FAULTS);
  }

  private void startNodes(Namespaces network) throws Exception {
    for (String id : JournalNode.ALL) {
      JournalNode node = new JournalNode(id, directory, network, board, checker);
      nodes.add(node);
      if (node.isMember()) {
        node.wipe();
      }
      node.start(random.nextLong());
    }
    await("commits its store", members(), JournalNode::hasCommittedItsStore);
    await("deletes events after a snapshot", nodes, node -> node.hasReported("deletion"));
    awaitWork("the start");
  }

  private void inject(Fault fault, Namespaces network) throws Exception {
    Duration length = Duration.ofMillis(200 + random.nextInt(2300));
    switch (fault) {
      case KILL -> restart(List.of(victim(nodes)));
      case FREEZE -> {
        JournalNode node = victim(nodes);
        Freeze.of(node.id(), node.process().pid(), length);
      }
      case ISOLATION -> cut(network, true, true, length);
      case ONE_WAY_CUT -> {
        boolean outgoing = random.nextBoolean();
        cut(network, outgoing, !outgoing, length);
      }
      case POWER_LOSS -> losePower(List.of(victim(members())));
      case POWER_LOSS_OF_ALL_MEMBERS -> losePower(members());
      case WIPE -> {
        JournalNode node = victim(members());
        node.kill();
        node.wipe();
        node.start(random.nextLong());
      }
    }
  }

  /**
   * Cuts a node off from the members. If that node is itself a member, the client-only node still
   * reaches it.
   */
  private void cut(Namespaces network, boolean outgoing, boolean incoming, Duration length)
      throws Exception {
    String victim = victim(nodes).id();
    for (String other : JournalNode.MEMBERS.stream().filter(id -> !id.equals(victim)).toList()) {
      if (outgoing) {
        network.cut(victim, other);
      }
      if (incoming) {
        network.cut(other, victim);
      }
    }
    Waiting.letPass(length);
    network.heal();
  }

  private void losePower(List<JournalNode> victims) throws Exception {
    Map<Long, ImageDisk> disks = new HashMap<>();
    victims.forEach(node -> disks.put(node.process().pid(), node.disk()));
    ImageDisk.powerOff(disks);
    restart(victims);
    awaitWork("a power loss");
    for (JournalNode node : victims) {
      disksPoweredOff++;
      if (node.disk().removeControlFile(node.process().pid())) {
        disksThatLostData++;
      }
    }
  }

  private void restart(List<JournalNode> victims) throws Exception {
    for (JournalNode node : victims) {
      node.kill();
      node.start(random.nextLong());
    }
  }

  /** Chooses the leader half of the time, and otherwise any of the candidates. */
  private JournalNode victim(List<JournalNode> candidates) {
    JournalNode any = candidates.get(random.nextInt(candidates.size()));
    List<JournalNode> leaders = new ArrayList<>();
    board.change(() -> candidates.stream().filter(JournalNode::leads).forEach(leaders::add));
    return random.nextBoolean() && !leaders.isEmpty() ? leaders.get(0) : any;
  }

  private List<JournalNode> members() {
    return nodes.stream().filter(JournalNode::isMember).toList();
  }

  private void awaitWork(String after) throws InterruptedException {
    long now = System.nanoTime();
    await("writes and reads after " + after, nodes, node -> node.hasWorkedSince(now));
  }

  /** Waits until the condition holds for each of the given nodes. A violation ends the wait. */
  private void await(String what, List<JournalNode> each, Predicate<JournalNode> condition)
      throws InterruptedException {
    boolean inTime =
        board.await(
            () -> !checker.violations().isEmpty() || each.stream().allMatch(condition), PATIENCE);
    board.change(() -> {
      String context =
          "each node %s (seed %d, files in %s): %s".formatted(what, SEED, directory, nodes);
      assertThat(checker.violations()).as(context).isEmpty();
      assertThat(inTime).as(context).isTrue();
    });
  }
}
