package io.pekkoraft.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.failover.ChildProcess;
import io.pekkoraft.testing.Waiting;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Measures what the idle remote clients of many sleeping groups cost in real processes, and prints
 * the figures. {@code -Draft.groups} sets the number of groups, which is 1,000 by default.
 */
@Tag("extended")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class IdleClientsIT {
  private static final int GROUPS = Integer.getInteger("raft.groups", 1000);
  private static final List<String> IDS = List.of("a", "b", "c");
  private static final Duration PATIENCE = Duration.ofMinutes(4);

  /** By then the clients have closed their sessions, and the JIT compilers have little to do. */
  private static final Duration UNTIL_QUIET = Duration.ofSeconds(60);

  /** Each sleeping group wakes once in this time, and each idle client polls once. */
  private static final Duration CYCLE = Duration.ofSeconds(30);

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  private final List<Integer> ports = FreePorts.take(IDS.size() + 1);
  private final List<ChildProcess> started = new ArrayList<>();

  private record Running(ChildProcess process, BlockingQueue<Long> answers) {}

  private record Cost(double clientCores, double memberCores, long clientHeap) {}

  @AfterEach
  void endAll() {
    started.forEach(ChildProcess::end);
  }

  @Test
  void idle_clients_cost_little_and_are_served_after_a_member_was_killed() throws Exception {
    List<Running> members = new ArrayList<>();
    for (int i = 0; i < IDS.size(); i++) {
      String id = IDS.get(i);
      String own = "id = %s, data-dir = \"%s\"".formatted(id, directory.resolve(id));
      members.add(start(ManyGroupsProcess.class, id, ports.get(i), own));
    }
    List<Running> client =
        List.of(start(IdleClientsProcess.class, "clients", ports.get(IDS.size()), ""));
    awaitLeaders(members);

    Cost ofOne = idleCost(client, members, 1);
    Cost ofAll = idleCost(client, members, GROUPS);
    members.remove(0).process().end();
    awaitLeaders(members);
    long began = System.nanoTime();
    assertThat(sum(client, "write", GROUPS)).isEqualTo(GROUPS);
    System.out.printf("a write by each after a kill: %.1f s%n", (System.nanoTime() - began) / 1e9);

    assertThat(ofAll.clientCores() - ofOne.clientCores()).as("further cores").isLessThan(0.03);
    assertThat((ofAll.clientHeap() - ofOne.clientHeap()) / GROUPS)
        .as("bytes of heap for a client")
        .isLessThan(10 << 10);
  }

  /** Each client writes once, and is then left alone. */
  private Cost idleCost(List<Running> client, List<Running> members, int clients)
      throws InterruptedException {
    long began = System.nanoTime();
    assertThat(sum(client, "write", clients)).isEqualTo(clients);
    System.out.printf(
        "the first write of %d: %.1f s%n", clients, (System.nanoTime() - began) / 1e9);
    Waiting.letPass(UNTIL_QUIET);
    long clientNanos = sum(client, "cpu", clients);
    long memberNanos = sum(members, "cpu", GROUPS);
    Waiting.letPass(CYCLE);
    Cost cost =
        new Cost(
            (double) (sum(client, "cpu", clients) - clientNanos) / CYCLE.toNanos(),
            (double) (sum(members, "cpu", GROUPS) - memberNanos) / CYCLE.toNanos(),
            sum(client, "heap", clients));
    System.out.printf(
        "%d idle clients: %.3f cores and %d KiB of heap; the members of %d groups: %.3f cores%n",
        clients, cost.clientCores(), cost.clientHeap() >> 10, GROUPS, cost.memberCores());
    return cost;
  }

  private void awaitLeaders(List<Running> members) throws InterruptedException {
    long began = System.nanoTime();
    while (sum(members, "led", GROUPS) != GROUPS) {
      assertThat(Duration.ofNanos(System.nanoTime() - began))
          .as("time without all leaders; logs in %s", directory)
          .isLessThan(PATIENCE);
      Waiting.letPass(Duration.ofMillis(50));
    }
  }

  private long sum(List<Running> asked, String question, int groups) throws InterruptedException {
    asked.forEach(one -> one.process().tell(question + " " + groups));
    long sum = 0;
    for (Running one : asked) {
      Long answer = one.answers().poll(PATIENCE.toSeconds(), TimeUnit.SECONDS);
      sum += Objects.requireNonNull(answer, "no answer to " + question + "; logs in " + directory);
    }
    return sum;
  }

  private Running start(Class<?> main, String name, int port, String nodeSettings)
      throws IOException {
    String members =
        IntStream.range(0, IDS.size())
            .mapToObj(
                i ->
                    "{ id = %s, host = \"127.0.0.1\", port = %d }"
                        .formatted(IDS.get(i), ports.get(i)))
            .collect(Collectors.joining(", "));
    String configuration =
        """
        include classpath("pekko-raft-application.conf")
        pekko.actor.provider = remote
        pekko.remote.artery.canonical { hostname = "127.0.0.1", port = %d }
        pekko-raft.node { members = [ %s ], %s }
        pekko-raft.sleep { after = 500 ms, clients = on }
        """
            .formatted(port, members, nodeSettings);
    BlockingQueue<Long> answers = new LinkedBlockingQueue<>();
    ChildProcess process =
        ChildProcess.start(
            List.of(),
            List.of("-Xms1g", "-Xmx1g"),
            main,
            List.of(configuration),
            directory.resolve(name + ".log"),
            report -> answers.add(report.number(0)));
    started.add(process);
    return new Running(process, answers);
  }
}
