package io.pekkoraft.simulated;

import static io.pekkoraft.simulated.Tallies.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.cluster.DistantGroup;
import io.pekkoraft.message.ClientEnvelope;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** A remote client fails over even while other clients in its process wait for replies. */
@ExtendWith(QuietLog.class)
@Tag("slow")
class DelayedPollRoundsTest {
  private static final int MANY = 150;
  private static final byte[] ADD = Tallies.bytes("add");
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final Duration STEP = Duration.ofMillis(80);

  private static CompletableFuture<Outcome> add(Tallies tallies, DistantGroup client) {
    return tallies.cluster.on("d", system -> client.propose(ADD, TIMEOUT).toCompletableFuture());
  }

  private static void startAdding(Tallies tallies, DistantGroup client) {
    var unused = add(tallies, client);
  }

  private static List<DistantGroup> readyClients(Tallies tallies, int count) {
    List<DistantGroup> clients = Stream.generate(tallies::client).limit(count).toList();
    clients.forEach(client -> tallies.in("d", () -> client.whenReady(PATIENCE)));
    return clients;
  }

  /** Returns a cluster in which the processes a, b and c run one group, and e runs another. */
  private static Tallies withSecondGroup() {
    Tallies tallies =
        new Tallies(kit ->
            kit.processes(5)
                .config("e", "pekko-raft.node.members = [{id = e, host = e, port = 2551}]"));
    tallies.cluster.machine("e").run(() -> tallies.startMember("e", tallies.cluster.system("e")));
    return tallies;
  }

  private static List<DistantGroup> clientsOfSecondGroup(Tallies tallies, int count) {
    List<DistantGroup> clients =
        Stream.generate(() ->
                tallies.cluster.on(
                    "d", system -> DistantGroup.at(system, "tally", "pekko://application@e:2551")))
            .limit(count)
            .toList();
    clients.forEach(client -> tallies.in("d", () -> client.whenReady(PATIENCE)));
    return clients;
  }

  private static <T> T awaitWhile(Tallies tallies, CompletableFuture<T> answer, Runnable step) {
    while (!answer.isDone()) {
      step.run();
      tallies.cluster.elapse(STEP);
    }
    return answer.join();
  }

  private static void openAndCloseAClient(Tallies tallies) {
    var unused =
        tallies.cluster.on(
            "d",
            system -> {
              DistantGroup client =
                  DistantGroup.at(
                      system, "tally", "pekko://application@a:2551", "pekko://application@b:2551");
              return client.whenReady(TIMEOUT).whenComplete((done, failure) -> client.close());
            });
  }

  @Test
  void clients_fail_over_while_the_process_keeps_opening_other_clients() {
    try (Tallies tallies = new Tallies()) {
      List<DistantGroup> clients = readyClients(tallies, MANY);
      tallies.cluster.crash(tallies.leader());

      List<CompletableFuture<Outcome>> answers =
          clients.stream().map(client -> add(tallies, client)).toList();

      assertThat(awaitWhile(tallies, answers.get(0), () -> openAndCloseAClient(tallies)))
          .isInstanceOf(Outcome.Committed.class);
    }
  }

  @Test
  void idle_clients_fail_over_while_other_idle_clients_become_active_one_after_another() {
    try (Tallies tallies = new Tallies(kit -> kit.config("d", "pekko-raft.sleep.clients = on"))) {
      List<DistantGroup> first = readyClients(tallies, MANY);
      Iterator<DistantGroup> later = readyClients(tallies, MANY).iterator();
      tallies.cluster.elapse(Duration.ofSeconds(10));
      tallies.cluster.isolate(tallies.leader());

      List<CompletableFuture<Outcome>> answers =
          first.stream().map(client -> add(tallies, client)).toList();

      assertThat(awaitWhile(tallies, answers.get(0), () -> startAdding(tallies, later.next())))
          .isInstanceOf(Outcome.Committed.class);
    }
  }

  @Test
  void a_slow_process_does_not_keep_the_client_of_another_group_from_failing_over() {
    try (Tallies tallies = withSecondGroup()) {
      ApplicationCluster cluster = tallies.cluster;
      DistantGroup client = readyClients(tallies, 1).get(0);
      List<DistantGroup> others = clientsOfSecondGroup(tallies, MANY);
      cluster
          .network()
          .hold(flight ->
              flight.message() instanceof ClientEnvelope && flight.from().name().equals("e"));
      for (DistantGroup other : others) {
        var unused = cluster.on("d", system -> other.propose(ADD, Duration.ofMinutes(1)));
      }
      Runnable passOneAnswer =
          () -> cluster.network().held().stream().limit(1).forEach(cluster.network()::release);
      for (int step = 0; step < MANY; step++) {
        passOneAnswer.run();
        cluster.elapse(STEP);
      }
      cluster.isolate(tallies.leader());

      assertThat(awaitWhile(tallies, add(tallies, client), passOneAnswer))
          .isInstanceOf(Outcome.Committed.class);
    }
  }

  @Test
  void a_dead_group_does_not_keep_the_client_of_another_group_from_becoming_ready() {
    try (Tallies tallies = withSecondGroup()) {
      List<DistantGroup> others = clientsOfSecondGroup(tallies, MANY);
      tallies.cluster.crash("e");
      others.forEach(other -> startAdding(tallies, other));
      Tallies.MEMBERS.forEach(tallies.cluster::crash);
      Tallies.MEMBERS.forEach(tallies.cluster::start);
      DistantGroup client = tallies.client();

      CompletableFuture<Boolean> isReady =
          tallies.cluster.on(
              "d",
              system ->
                  client
                      .whenReady(TIMEOUT)
                      .handle((done, failure) -> failure == null)
                      .toCompletableFuture());

      assertThat(awaitWhile(tallies, isReady, () -> openAndCloseAClient(tallies))).isTrue();
    }
  }
}
