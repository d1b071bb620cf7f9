package io.pekkoraft.linearizability;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.failover.Report;
import io.pekkoraft.failover.torture.Namespaces;
import io.pekkoraft.testing.Waiting;
import io.pekkoraft.testkit.quality.QualityFigures;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Kills, pauses and partitions server processes under client load. Checks that the clients' history
 * is linearizable and that the members converge. The test can partition the network only if it is
 * allowed to create network namespaces. The options are:
 *
 * <ul>
 *   <li>{@code -Draft.processes.seconds=N}: the duration
 *   <li>{@code -Draft.processes.members=3,5}: the group sizes to test
 *   <li>{@code -Draft.processes.seed=S}: the seed for the faults
 *   <li>{@code -Draft.processes.progress=N}: the number of operations that the test usually waits
 *       for before the next fault
 *   <li>{@code -Draft.processes.additions=N}: the minimum number of exactly-once increments
 * </ul>
 */
@Tag("extended")
class RealProcessesIT {
  private static final int SECONDS = Integer.getInteger("raft.processes.seconds", 30);
  private static final long SEED = Long.getLong("raft.processes.seed", 1);
  private static final int CLIENTS = Integer.getInteger("raft.processes.clients", 12);
  private static final int PROGRESS = Integer.getInteger("raft.processes.progress", 5 * CLIENTS);

  /** The number of additional clients with exactly-once requests. */
  private static final int SESSIONS = Integer.getInteger("raft.processes.sessions", CLIENTS / 2);

  private static final long ADDITIONS = Long.getLong("raft.processes.additions", 5L * SECONDS);

  /**
   * The minimum number of operations to check. On a slow machine, the test runs longer to reach
   * this number.
   */
  private static final long MIN_OPERATIONS = 20L * SECONDS;

  @TempDir Path directory;

  static List<Integer> sizes() {
    return List.of(System.getProperty("raft.processes.members", "3").split(",")).stream()
        .map(Integer::valueOf)
        .toList();
  }

  @ParameterizedTest
  @MethodSource("sizes")
  @Timeout(value = 3, unit = TimeUnit.HOURS) // The duration depends on raft.processes.seconds.
  void client_histories_are_linearizable_under_faults(int size) throws Exception {
    List<String> ids = List.of("a", "b", "c", "d", "e", "f", "g").subList(0, size);
    StringBuilder why = new StringBuilder();
    @Nullable Namespaces network = networkIfAllowed(ids, why);
    try (network;
        MemberProcesses members = new MemberProcesses(ids, directory, network)) {
      for (int node = 0; node < size; node++) {
        members.start(node);
      }
      try (Clients clients = new Clients(members, SEED, CLIENTS, SESSIONS, directory)) {
        ProcessFaults faults = strike(members, network, clients);
        judge(clients, members, faults, why.toString());
      }
    }
  }

  private static @Nullable Namespaces networkIfAllowed(List<String> ids, StringBuilder why) {
    try {
      return Namespaces.create(ids);
    } catch (IOException notAllowed) {
      why.append(String.valueOf(notAllowed.getMessage()).lines().findFirst().orElse(""));
      return null;
    }
  }

  private ProcessFaults strike(
      MemberProcesses members, @Nullable Namespaces network, Clients clients)
      throws IOException, InterruptedException {
    SplittableRandom random = new SplittableRandom(SEED);
    ProcessFaults faults =
        new ProcessFaults(
            members,
            network,
            EnumSet.allOf(ProcessFaults.Kind.class),
            clients::leader,
            node -> {
              clients.ask("restarts " + node, "noted");
              members.start(node);
            },
            random);
    clients.awaitLeader();
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(SECONDS);
    int kinds = faults.possible().size();
    for (int round = 0;
        round < kinds || System.nanoTime() < end || clients.additions() < ADDITIONS;
        round++) {
      Waiting.letPass(Duration.ofMillis(random.nextLong(100, 1_000)));
      long before = clients.acknowledged();
      faults.strike(round);
      // Usually wait for progress, because only completed operations can reveal a violation.
      if (random.nextInt(4) > 0) {
        clients.awaitProgress(before + PROGRESS);
      }
    }
    clients.awaitProgress(MIN_OPERATIONS);
    return faults;
  }

  private void judge(
      Clients clients, MemberProcesses members, ProcessFaults faults, String whyNoCuts) {
    Report verdict = clients.verdict();
    QualityFigures figures =
        QualityFigures.of("Real processes, " + members.count() + " members")
            .add("seconds under faults", SECONDS)
            .add("faults", faults.total())
            .add("operations checked", verdict.number(1))
            .add("keys", verdict.number(2))
            .add("operations of unknown outcome", verdict.number(3))
            .add("verdicts unknown", verdict.number(4))
            .add("local reads checked", verdict.number(5))
            .add("terms", verdict.number(6))
            .add("exactly-once increments", verdict.number(7))
            .add("abandoned exactly-once operations", verdict.number(8));
    for (ProcessFaults.Kind kind : ProcessFaults.Kind.values()) {
      Long count = faults.counts().get(kind);
      figures.add(
          "faults: " + kind,
          count != null
              ? count.toString()
              : whyNoCuts.isEmpty() ? "0" : "not covered: " + whyNoCuts);
    }
    figures.write();
    for (int node = 0; node < members.count(); node++) {
      assertThat(members.isAlive(node))
          .as("%s runs%s", node, Clients.tail(members.log(node)))
          .isTrue();
    }
    assertThat(verdict.number(0)).as("violations%s", clients.outputTail()).isZero();
    assertThat(verdict.number(4)).as("inconclusive linearizability checks").isZero();
    assertThat(verdict.number(1)).as("operations").isGreaterThanOrEqualTo(MIN_OPERATIONS);
    assertThat(verdict.number(5)).as("local reads").isGreaterThan(SECONDS / 10);
    assertThat(faults.counts().keySet()).containsAll(faults.possible());
    assertThat(verdict.number(6)).as("terms").isGreaterThan(1);
  }
}
